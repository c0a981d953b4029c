#!/usr/bin/env python3
"""A producer and a consumer over the REST API of a queue manager.

    client.py put URL QMGR QUEUE    sends each line of the standard input
    client.py get URL QMGR QUEUE    prints each message

MQ_USER and MQ_PASSWORD set a login, and SSL_CERT_FILE the authority for https.
"""
import base64
import http.client
import os
import sys
import urllib.error
import urllib.parse
import urllib.request

WAIT_SECONDS = 30


def call(method, url, body=None, headers=()):
    request = urllib.request.Request(url, body, dict(headers), method=method)
    request.add_header("ibm-mq-rest-csrf-token", "any value")
    if "MQ_USER" in os.environ:
        login = os.environ["MQ_USER"] + ":" + os.environ.get("MQ_PASSWORD", "")
        request.add_unredirected_header("Authorization", "Basic " + base64.b64encode(login.encode()).decode())
    with urllib.request.urlopen(request, timeout=2 * WAIT_SECONDS) as response:
        return response.status, response.read().decode()


def produce(url):
    # Without the second header a message is nonpersistent, whatever the queue's DEFPSIST is.
    headers = {"Content-Type": "text/plain;charset=utf-8", "ibm-mq-md-persistence": "persistent"}
    for line in sys.stdin:
        call("POST", url, line.rstrip("\r\n").encode(), headers)


def consume(url):
    while True:
        status, text = call("DELETE", f"{url}?wait={WAIT_SECONDS * 1000}")
        if status != http.client.NO_CONTENT:
            # Your work goes here. The message has left the queue, so a crash loses it.
            print(text, flush=True)


def main(args):
    verbs = {"put": produce, "get": consume}
    if len(args) != 4 or args[0] not in verbs:
        sys.exit(__doc__)
    server = args[1].rstrip("/")
    qmgr, queue = (urllib.parse.quote(name, safe="") for name in args[2:])
    try:
        verbs[args[0]](f"{server}/ibmmq/rest/v3/messaging/qmgr/{qmgr}/queue/{queue}/message")
    except urllib.error.HTTPError as error:
        sys.exit(f"client.py: {server}: {error}: {error.read().decode(errors='replace')}")
    except (OSError, ValueError, http.client.HTTPException) as error:
        sys.exit(f"client.py: {server}: {error}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main(sys.argv[1:])
