apiVersion: v2
name: quorate
description: An ensemble of Quorate, which serves ZooKeeper's clients
version: 0.7.0
appVersion: "0.27.0"
kubeVersion: ">=1.30.0-0"
