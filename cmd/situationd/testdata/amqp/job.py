"""job.py URL QUEUE: the example's reader, with a job. The message "NAME SECONDS" takes that long."""
import contextlib
import os
import signal
import sys
import time

import client


def work(message):
    name, seconds = message.body.split()
    print(f"began: {name}, backouts: {message.delivery_count}", flush=True)
    if seconds == "999":  # the script's clean-up must not wait for this job
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
    time.sleep(float(seconds))
    print(f"done: {name}", flush=True)


if "NO_HEARTBEATS" in os.environ:
    client.heartbeats = contextlib.nullcontext
client.work = work
client.main(["get", *sys.argv[1:]])
