"""The exit code of `quorate init` agrees with what the members report.

Each site draws its lists, its order of booting, a restart and concurrent runs
from the seed, which QUORATE_SEED can change.
"""

import concurrent.futures
import itertools
import json
import os
import random
import subprocess
import time
import unittest
from collections.abc import Callable
from typing import Any

import grpc

SEED = int(os.environ.get("QUORATE_SEED", "1"))
QUORATE = os.environ["QUORATE"]
MACHINES = (1, 2, 3)
TIMED_OUT, REFUSED = 3, 4
# An order outlasts its command by four election timeouts.
ORDER_SECONDS = 2.5

Run = subprocess.Popen[str]


class Site:
    """Three machines, at addresses of their own."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.random = random.Random(f"{SEED} {number}")
        self.flags = {n: self.founders(*MACHINES) for n in MACHINES}
        self.members: dict[int, subprocess.Popen[bytes]] = {}
        self.endpoints = [self.address(n) for n in MACHINES]

    def __enter__(self) -> "Site":
        return self

    def __exit__(self, *_: object) -> None:
        for member in self.members.values():
            member.kill()
            member.wait(30)

    def address(self, machine: int) -> str:
        return f"127.0.{self.number}.{machine}:7400"

    def founders(self, *machines: int) -> list[str]:
        return ["--founders",
                ",".join(f"{n}={self.address(n)}" for n in machines)]

    def start(self, machine: int) -> None:
        """Starts or restarts a member."""
        if machine in self.members:
            self.members[machine].kill()
            self.members[machine].wait(30)
        self.members[machine] = subprocess.Popen(
            [os.environ["QUORATE_COORDD"], f"--dir=m{self.number}-{machine}",
             f"--listen={self.address(machine)}", "--segment-bytes=4194304",
             "--log-level=error", *self.flags[machine]])

    def init(self, endpoints: list[str], timeout: str = "90s") -> Run:
        return subprocess.Popen(
            [QUORATE, "init", "--json", "--timeout", timeout, "--endpoints",
             ",".join(self.random.sample(endpoints, len(endpoints)))],
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def play(self, timeout: str = "90s") -> list[tuple[int, str]]:
        """Boots, restarts and runs init, and returns each run's result."""
        steps = [n for n in self.flags if n not in self.members]
        steps += [self.random.choice(steps)] * self.random.randint(0, 1)
        steps += [0] * self.random.randint(2, 3)
        self.random.shuffle(steps)
        runs = []
        for machine in steps:
            if machine:
                self.start(machine)
            else:
                runs.append(self.init(self.endpoints, timeout))
            time.sleep(self.random.choice((0, 0.04, 0.3, 1)))
        return [result_of(run) for run in runs]

    def statuses(self) -> list[dict[str, Any]]:
        """Waits until every member answers, and serves if it can."""
        end = time.monotonic() + 60
        while time.monotonic() < end:
            lines = subprocess.run(
                [QUORATE, "status", "--json", "--endpoints",
                 ",".join(map(self.address, self.members))],
                text=True, capture_output=True, timeout=60, check=False).stdout
            found = [json.loads(line) for line in lines.splitlines()]
            if found and all(
                    one["reachable"] and (one["serving"] or "waits_for" in one)
                    for one in found):
                return found
            time.sleep(0.2)
        raise AssertionError(f"the members do not settle: {lines}")

    def ensembles(self) -> set[str]:
        """Returns those that exist once all orders have expired."""
        self.statuses()
        time.sleep(ORDER_SECONDS)
        return {one["ensemble_id"] for one in self.statuses() if one["serving"]}


def result_of(run: Run) -> tuple[int, str]:
    output = run.communicate(timeout=150)[0]
    return run.returncode, output


class CallBalancer(grpc.GenericRpcHandler):
    """Gives each call to the next address."""

    def __init__(self, addresses: list[str]) -> None:
        self.addresses = itertools.cycle(addresses)

    def service(self, details: Any) -> Any:
        def forward(request: bytes, context: Any) -> Any:
            with grpc.insecure_channel(next(self.addresses)) as channel:
                try:
                    return channel.unary_unary(details.method)(request, 10)
                except grpc.RpcError as error:
                    context.set_trailing_metadata(error.trailing_metadata())
                    return context.abort(error.code(), error.details())
        return grpc.unary_unary_rpc_method_handler(forward)


class InitTest(unittest.TestCase):
    def check_one_ensemble(self, site: Site,
                           results: list[tuple[int, str]]) -> None:
        self.assertEqual({code for code, _ in results}, {0}, results)
        printed = {json.loads(output)["ensemble_id"] for _, output in results}
        self.assertEqual(len(printed), 1, results)
        self.assertEqual(site.ensembles(), printed)

    def check_nothing(self, site: Site, results: list[tuple[int, str]],
                      expected: int) -> None:
        self.assertEqual(site.ensembles(), set(), results)
        self.assertEqual({code for code, _ in results}, {expected}, results)

    def equal_lists(self, site: Site) -> None:
        if site.random.random() < 0.5:
            site.flags[4] = ["--join", ",".join(site.endpoints)]
            site.endpoints.append(site.address(4))
        self.check_one_ensemble(site, site.play())

    def different_lists(self, site: Site) -> None:
        for machine in site.random.sample(MACHINES, site.random.randint(1, 3)):
            site.flags[machine] = site.founders(machine)
        self.check_nothing(site, site.play(), REFUSED)

    def a_dead_address(self, site: Site) -> None:
        site.endpoints.append(site.address(4))
        self.check_nothing(site, site.play("6s"), TIMED_OUT)

    def newcomers_beside_an_ensemble(self, site: Site) -> None:
        site.flags = {1: site.founders(1), 2: site.founders(2, 3),
                      3: site.founders(2, 3)}
        site.start(1)
        first = result_of(site.init([site.address(1)]))
        # A run that comes before the newcomers finds only that ensemble.
        results = [result for result in site.play() if result[0] != REFUSED]
        self.check_one_ensemble(site, [first, *results])
        for status in site.statuses():
            self.assertNotIn("quorate init", status.get("waits_for", ""))

    def through_a_balancer(self, site: Site) -> list[tuple[int, str]]:
        with concurrent.futures.ThreadPoolExecutor(4) as threads:
            server = grpc.server(threads, [CallBalancer(site.endpoints)])
            server.add_insecure_port(site.address(9))
            server.start()
            for machine in MACHINES:
                site.start(machine)
            # An order that gets no answer would rule out a refusal.
            site.statuses()
            result = result_of(site.init([site.address(9)]))
            server.stop(0).wait(30)
        return [result]

    def equal_lists_behind_a_balancer(self, site: Site) -> None:
        self.check_one_ensemble(site, self.through_a_balancer(site))

    def own_lists_behind_a_balancer(self, site: Site) -> None:
        site.flags = {n: site.founders(n) for n in MACHINES}
        # Each order reaches another founder than the one that was asked.
        self.check_nothing(site, self.through_a_balancer(site), REFUSED)

    def test_the_exit_code_is_true(self) -> None:
        def play(number: int, story: Callable[[Site], None]) -> None:
            with Site(number) as site:
                story(site)

        stories = [self.equal_lists, self.equal_lists, self.different_lists,
                   self.a_dead_address, self.newcomers_beside_an_ensemble,
                   self.equal_lists_behind_a_balancer,
                   self.own_lists_behind_a_balancer]
        with concurrent.futures.ThreadPoolExecutor(4) as threads:
            plays = [threads.submit(play, number, story)
                     for number, story in enumerate(stories, 1)]
            for story, outcome in zip(stories, plays):
                with self.subTest(story.__name__, seed=SEED):
                    outcome.result()


if __name__ == "__main__":
    unittest.main()
