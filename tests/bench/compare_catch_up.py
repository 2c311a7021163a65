"""Measures how long an empty third member takes to serve a tree of large
znodes, when the links between the members have a given round trip."""

from compare_conditions import Condition, DistantQuorate, under
from compare_systems import MEMBERS, Quorate, System, wait_until

ZNODE_BYTES = 100_000


def catch_up(like: System, round_trip_ms: int, znodes: int) -> float:
    """Returns the seconds from the start of the member until it serves, in a
    new ensemble of the same system as `like`."""
    kind = under(Condition(round_trip_ms, sync_ms=0), like.name,
                 like.coordd() if isinstance(like, Quorate) else None)
    system = kind(like.binaries, like.directory)
    first_members = range(1, MEMBERS)
    if isinstance(system, DistantQuorate):
        system.founders = first_members
    try:
        system.choose_ports()
        for member in system.ports:
            system.configure(member)
        for member in first_members:
            system.spawn(member)
        wait_until(f"{system.name}: the first members serve",
                   lambda: all(map(system.role, first_members)))
        system.check_delays()
        system.load_leader("--op", "idle", "--duration", "10ms", "--sessions",
                           "4", "--outstanding", "8", "--keys", str(znodes),
                           "--size", str(ZNODE_BYTES))
        return system.restart(MEMBERS)
    finally:
        system.remove()
