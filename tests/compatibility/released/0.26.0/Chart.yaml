apiVersion: v2
name: quorate
description: An ensemble of Quorate, which serves ZooKeeper's clients
version: 0.6.0
appVersion: "0.26.0"
kubeVersion: ">=1.30.0-0"
