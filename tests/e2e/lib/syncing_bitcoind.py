#!/usr/bin/python3
"""A Bitcoin Cash Node on the main chain whose first sync stays at one block.

Usage: syncing_bitcoind.py -datadir=FOLDER

It takes rpcport and rpcauth from FOLDER/bitcoin.conf. Without rpcauth it refuses every login.
"""

import base64
import hmac
import http.server
import json
import pathlib
import sys

BLOCK_0 = "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"
RESULTS = {
    "getblockchaininfo": {"chain": "main", "blocks": 369259, "headers": 980000, "difficulty": 5e10,
                          "bestblockhash": "00" * 31 + "01", "verificationprogress": 0.1075,
                          "initialblockdownload": True},
    "getnetworkinfo": {"version": 29000000, "subversion": "/Bitcoin Cash Node:29.0.0(EB32.0)/",
                       "connections": 8, "localrelay": True, "warnings": ""},
}
CONF = pathlib.Path(sys.argv[1].removeprefix("-datadir="), "bitcoin.conf")
SETTINGS = dict(line.split("=", 1) for line in CONF.read_text().split())


def is_known(authorization: str) -> bool:
    user, _, password = base64.b64decode(authorization.removeprefix("Basic ")).partition(b":")
    digest = hmac.new(b"00", password, "sha256").hexdigest()
    return SETTINGS.get("rpcauth") == f"{user.decode()}:00${digest}"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        call = json.loads(self.rfile.read(int(self.headers["content-length"])))
        if not is_known(self.headers.get("authorization", "")):
            self.send_error(401)
            return
        is_hash = call["method"] == "getblockhash"
        result = BLOCK_0 if is_hash and call["params"] == [0] else RESULTS.get(call["method"])
        error = ({"code": -8, "message": "Block height out of range"} if is_hash else
                 {"code": -10, "message": "Bitcoin is downloading blocks..."})
        self.send_response(200 if result else 500)
        self.end_headers()
        self.wfile.write(json.dumps(
            {"id": call["id"], "result": result, "error": None if result else error}).encode())


http.server.ThreadingHTTPServer(("127.0.0.1", int(SETTINGS.get("rpcport", 8332))),
                                Handler).serve_forever()
