"""Runs the script of docs/farms/pausing.md, unchanged, against models of firmware (machine_room.h).

Arguments: that page, and the script's home folder. Each line of the input is a JSON object: the
world's time, the firmware of each reachable machine by its IP address, and the node's event. The
answer has the script's exit status, its last error line, and the addresses of paused machines.

The script gets the world's clock, and each of its connections leads to a model on loopback.
"""

import contextlib
import errno
import io
import json
import os
import pathlib
import re
import socket
import sys
import threading
import time
from typing import Any
from unittest import mock

# Paths that pause (True) and resume, from http_server.c of ESP-Miner and its fork for NerdQAxe.
WEB_COMMANDS: dict[str, dict[str, bool]] = {
    "axeos": {"/api/system/pause": True, "/api/system/resume": False},
    "axeos-2.13": {},
    "nerdqaxe": {"/api/system/shutdown": True, "/api/system/restart": False},
    "nerdqaxe-otp": {"/api/system/shutdown": True},
}
WEB_STATES = {"axeos": "miningPaused", "nerdqaxe": "shutdown", "nerdqaxe-otp": "shutdown"}
VERSIONS = {
    "avalon": {"CGMiner": "4.11.1", "PROD": "Avalon Q"},
    "avalon-1466": {"CGMiner": "4.11.1", "PROD": "AvalonMiner 1466"},
    "avalon-nano": {"CGMiner": "4.11.1", "PROD": "Avalon Nano3s"},
    "braiins": {"BOSminer": "0.2.0"},
}


def status(letter: str, message: str) -> dict[str, Any]:
    return {"STATUS": [{"STATUS": letter, "Msg": message}]}


class Room:
    def __init__(self) -> None:
        self.firmware: dict[str, str] = {}
        self.paused: dict[str, bool] = {}

    def answer_http(self, ip: str, request: str) -> str:
        firmware = self.firmware[ip]
        method, path = request.split()[:2]
        code, body = "200 OK", {}
        if method == "POST" and path in WEB_COMMANDS[firmware]:
            self.paused[ip] = WEB_COMMANDS[firmware][path]
        elif (method, path) != ("GET", "/api/system/info"):
            code = "405 Method Not Allowed"
        elif firmware in WEB_STATES:
            body = {WEB_STATES[firmware]: self.paused.get(ip, False), "otp": "otp" in firmware}
        text = json.dumps(body)
        return f"HTTP/1.1 {code}\r\nContent-Length: {len(text)}\r\n\r\n{text}"

    def answer_cgminer(self, ip: str, request: dict[str, str]) -> dict[str, Any]:
        firmware, command = self.firmware[ip], request["command"]
        if command == "version":
            return {**status("S", "versions"), "VERSION": [VERSIONS[firmware]]}
        if firmware == "braiins" and command in ("pause", "resume"):
            self.paused[ip] = command == "pause"
            return {**status("S", command.title()), command.upper(): [True]}
        if firmware == "braiins" or command != "ascset":
            return status("E", "Invalid command")
        timer = re.fullmatch(r"0,(softoff|softon),1:(\d+)", request["parameter"])
        if timer is None or firmware == "avalon-nano":
            return status("E", "ASC 0 set failed: Unknown option")
        if 0 < int(timer[2]) - time.time() < 60:  # the command only sets a timer
            self.paused[ip] = timer[1] == "softoff"
        return status("I", f"ASC 0 set info: success {timer[1]}:{timer[2]}")

    def serve(self, ip: str, connection: socket.socket) -> None:
        with connection:
            request = connection.recv(4096).decode()
            if self.firmware[ip] in WEB_COMMANDS:
                answer = self.answer_http(ip, request)
            else:
                answer = json.dumps(self.answer_cgminer(ip, json.loads(request))) + "\0"
            if self.firmware[ip] != "avalon-1466" or "softon" not in request:
                connection.sendall(answer.encode())

    def connect(self, address: tuple[str, int], *_more: object, **_named: object) -> socket.socket:
        ip, port = address
        if ip not in self.firmware:
            raise TimeoutError("timed out")
        if port != (80 if self.firmware[ip] in WEB_COMMANDS else 4028):
            raise OSError(errno.ECONNREFUSED, "Connection refused")
        with socket.create_server(("127.0.0.1", 0)) as listener:
            client = socket.socket()
            client.connect(listener.getsockname())
            threading.Thread(target=self.serve, args=(ip, listener.accept()[0])).start()
        return client

    def run(self, script: str, call: dict[str, Any]) -> dict[str, Any]:
        self.firmware = call["machines"]
        errors = io.StringIO()
        code: object = 0
        with (
            mock.patch("socket.create_connection", self.connect),
            mock.patch("socket.getaddrinfo", None),
            mock.patch("time.time", lambda: call["now"]),
            mock.patch("sys.stdin", io.StringIO(call["event"])),
            contextlib.redirect_stderr(errors),
        ):
            try:
                exec(script, {"__name__": "__main__"})
            except SystemExit as end:
                code = end.code
        error = errors.getvalue().strip().split("\n")[-1]
        return {"status": code, "error": error, "paused": self.paused}


def main() -> None:
    page = pathlib.Path(sys.argv[1]).read_text(encoding="utf-8")
    script = page.split("```python\n")[1].split("```")[0]
    os.environ["HOME"] = sys.argv[2]
    room = Room()
    for line in sys.stdin:
        print(json.dumps(room.run(script, json.loads(line))), flush=True)


if __name__ == "__main__":
    main()
