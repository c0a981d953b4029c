"""jobs.py URL MEMBER QUEUE...: the proton reader of jobs.sh. One thread takes turns between the queues of one session."""
import contextlib
import itertools
import os
import sys
import time

from proton import Timeout
from proton.utils import BlockingConnection

url, member, *queues = sys.argv[1:]


def report(event, job):
    os.write(1, f"{event} {member} {job} {time.time_ns() // 1_000_000}\n".encode())


connection = BlockingConnection(url)
for receiver in itertools.cycle([connection.create_receiver(queue, name=queue) for queue in queues]):
    with contextlib.suppress(Timeout):
        job, millis = receiver.receive(timeout=0.2).body.split()
        report("began", job)
        while os.path.exists(f"block-{member}"):
            time.sleep(0.1)
        time.sleep(int(millis) / 1000)
        report("done", job)
        receiver.accept()
