"""returns.py HABIT URL QUEUE: a reader for returns.sh. Each habit deals with the message "bad" in its own way."""
import itertools
import sys
import time

from proton.utils import BlockingConnection


def receive():
    body = receiver.receive(timeout=None).body
    print("got:", body, flush=True)
    return body


def read_until_bad():
    while receive() != "bad":
        receiver.accept()


def throw():
    read_until_bad()
    raise ValueError("a bad message")


def release_unseen():
    read_until_bad()
    receiver.release(delivered=False)


def release_and_end():
    read_until_bad()
    receiver.release()


def release_and_go_on():
    """The message behind the bad one overtakes it during a pause."""
    read_until_bad()
    receiver.release()
    while receive() == "bad":
        receiver.release()
    receiver.accept()


def release_for_ever():
    """Once the message pauses, the reader holds it long enough for a sample to see that."""
    for delivery in itertools.count():
        receive()
        time.sleep(2 if delivery > 12 else 0)
        receiver.release(delivered=False)


habit, url, queue = sys.argv[1:]
connection = BlockingConnection(url)
try:
    receiver = connection.create_receiver(queue)
    globals()[habit]()
finally:
    connection.close()
