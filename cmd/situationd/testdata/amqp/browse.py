"""browse.py URL QUEUE: prints the messages with their backout counts, as in "bad:1 behind:0"."""
import sys

from proton.reactor import Copy
from proton.utils import BlockingConnection

connection = BlockingConnection(sys.argv[1])
browser = connection.create_receiver(sys.argv[2], options=Copy())
browser.drain(1000)
connection.wait(lambda: browser.credit == 0)
print(*(f"{message.body}:{message.delivery_count}" for message, _ in browser.fetcher.incoming))
connection.close()
