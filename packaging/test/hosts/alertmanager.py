#!/usr/bin/env python3
"""Stands in for Alertmanager on mq1 of hosts.sh. GET lists the open alerts, one on each line."""
import json
from datetime import datetime, timezone
from http.server import BaseHTTPRequestHandler, HTTPServer

ends = {}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        for alert in json.loads(self.rfile.read(int(self.headers["Content-Length"]))):
            ends[json.dumps(alert["labels"], sort_keys=True)] = datetime.fromisoformat(alert["endsAt"])
        self.send_response(200)
        self.end_headers()

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        for labels, end in ends.items():
            if end > datetime.now(timezone.utc):
                self.wfile.write(labels.encode() + b"\n")


HTTPServer(("mq1", 9093), Handler).serve_forever()
