"""Derives from third_party the notices that every package must carry."""

import re
import subprocess
from pathlib import Path

NOT_COMPILED_IN = {
    # The programs only call these shared libraries.
    "libedit-dev", "libkrb5-dev", "libmicrohttpd-dev", "libnghttp2-dev",
    "libsasl2-dev", "libsnappy-dev", "libsqlite3-dev", "libssl-dev",
    "libsystemd-dev", "libtcmalloc-minimal4", "libzookeeper-mt-dev",
    "zlib1g-dev",
    # Only the build and the tests use these.
    "libbenchmark-dev", "libgmock-dev", "libgtest-dev", "protobuf-compiler",
    "protobuf-compiler-grpc",
}


def missing_notices(*files: Path) -> list[str]:
    """Returns the Debian packages whose notices are in none of the files."""
    declared = re.findall(r'packages = "(.*?)"',
                          Path("third_party/repositories.bzl").read_text())
    options = Path("third_party/static_link_options").read_text().split()
    linked = subprocess.check_output(
        ["packaging/packages_of", *(o for o in options if o.endswith(".a"))],
        text=True)
    # The headers of spdlog include those of fmt.
    packages = set(" ".join([*declared, linked, "libfmt-dev"]).split())
    carried = b"".join(file.read_bytes() for file in files)
    return [package for package in sorted(packages - NOT_COMPILED_IN)
            if Path("/usr/share/doc", package, "copyright").read_bytes()
            not in carried]
