"""prefetching.py URL MEMBER QUEUE: a proton reader of jobs.sh with one thread and the default prefetch.

It closes its receiver when it begins a job named last-*, and its connection after that job.
"""

import os
import sys
import time

from proton.handlers import MessagingHandler
from proton.reactor import Container

url, member, queue = sys.argv[1:]


def report(event, job):
    os.write(1, f"{event} {member} {job} {time.time_ns() // 1_000_000}\n".encode())


class Reader(MessagingHandler):
    def on_start(self, event):
        self.connection = event.container.connect(url, reconnect=False)
        event.container.create_receiver(self.connection, queue)

    def on_message(self, event):
        self.job, millis = event.message.body.split()
        self.delivery = event.delivery
        report("began", self.job)
        if self.job.startswith("last-"):
            event.receiver.close()
            event.container.schedule(int(millis) / 1000, self)
            return
        time.sleep(int(millis) / 1000)
        self.finish()

    def on_timer_task(self, event):
        self.finish()
        self.connection.close()

    def finish(self):
        report("done", self.job)
        self.accept(self.delivery)


Container(Reader(auto_accept=False)).run()
