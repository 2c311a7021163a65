"""Drives headless Chromium through the DevTools protocol on a pipe."""

import base64
import json
import subprocess
import time
from pathlib import Path
from typing import Any

TIMEOUT_S = 90


class Browser:
    def __init__(self, directory: Path) -> None:
        # Chromium reads commands from descriptor 3 and answers on 4.
        self.process = subprocess.Popen(
            ["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh",
             "chromium", "--headless", "--no-sandbox", "--disable-gpu",
             "--disable-dev-shm-usage", "--disable-background-networking",
             "--no-proxy-server", "--hide-scrollbars",
             "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
             "--remote-debugging-pipe", f"--user-data-dir={directory}"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            env={"PATH": "/usr/bin:/bin", "HOME": str(directory)})
        self.session: dict[str, str] = {}
        self.errors: list[str] = []
        target = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", flatten=True,
                                 **target)
        self.call("Runtime.enable")

    def call(self, method: str, **params: object) -> Any:
        commands, answers = self.process.stdin, self.process.stdout
        assert commands and answers
        request = {"id": 1, "method": method, "params": params, **self.session}
        commands.write(json.dumps(request).encode() + b"\0")
        commands.flush()
        while True:
            text = bytearray()
            while (byte := answers.read(1)) != b"\0":
                assert byte, "Chromium has exited"
                text += byte
            message = json.loads(text)
            if message.get("method") == "Runtime.exceptionThrown":
                self.errors.append(text.decode())
            if "id" in message:
                assert "result" in message, message
                return message["result"]

    def open(self, url: str) -> None:
        self.call("Page.navigate", url=url)

    def evaluate(self, script: str) -> Any:
        answer = self.call("Runtime.evaluate", expression=script,
                           returnByValue=True)
        return answer["result"].get("value")

    def await_text(self, element: str, *parts: str) -> None:
        """Waits until the element with that id shows all parts at once."""
        deadline = time.monotonic() + TIMEOUT_S
        script = f"document.getElementById('{element}')?.innerText ?? ''"
        while True:
            text = self.evaluate(script) or ""
            if all(part in text for part in parts):
                return
            assert time.monotonic() < deadline, (parts, text, self.errors)
            time.sleep(0.1)

    def screenshot(self, file: Path, width: int, scheme: str) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width,
                  height=800, deviceScaleFactor=1, mobile=False)
        self.call("Emulation.setEmulatedMedia", features=[
            {"name": "prefers-color-scheme", "value": scheme}])
        image = self.call("Page.captureScreenshot", captureBeyondViewport=True)
        file.write_bytes(base64.b64decode(image["data"]))

    def close(self) -> None:
        try:
            self.process.communicate(timeout=30)
        finally:
            self.process.kill()
