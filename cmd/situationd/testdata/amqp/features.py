"""features.py check [-k NAME] | send | compare: proton with its default settings. QM1 to QM3 have the URLs."""
import os
import random
import subprocess
import sys
import time
import unittest
import uuid

from proton import UNDESCRIBED, Array, Data, Delivery, Described, Message, char, int32, symbol, timestamp, ubyte, ulong
from proton.handlers import MessagingHandler, TransactionHandler
from proton.reactor import AtMostOnce, Container, Copy, Selector
from proton.utils import BlockingConnection, LinkDetached

PATIENCE = 60
LONG_ID = "an id that is longer than the 24 bytes of CorrelId"
VALUES = {"none": None, "bool": True, "long": -1 << 40, "int": int32(3), "ubyte": ubyte(200), "ulong": ulong(1 << 63),
          "double": 0.1, "text": "Köln", "bytes": b"\0\xff", "symbol": symbol("s"), "char": char("x"),
          "time": timestamp(1700000000000), "uuid": uuid.UUID(int=7), "with-dash and.dot": 1}
FIELDS = ("body inferred id correlation_id durable priority subject content_type content_encoding creation_time "
          "delivery_count").split()


def samples():
    values = [*VALUES.values(), "", "ü" * (1 << 20), [1, ["two"]], VALUES, Described(symbol("d"), 1),
              Array(UNDESCRIBED, Data.INT, int32(1), int32(2))]
    sections = [b"", random.Random(1).randbytes(3 << 20), [1, "a sequence"]]
    bodies = [(body, False) for body in values] + [(body, True) for body in sections]
    ids = [LONG_ID, uuid.UUID(int=1), ulong(2), b"short", bytes(range(40))]
    for n, (body, inferred) in enumerate(bodies):
        yield Message(body, inferred=inferred, id=ids[n % 5], correlation_id=ids[(n + 1) % 5], durable=True,
                      priority=7, ttl=3600, subject="sample", content_type="application/x-sample",
                      content_encoding="identity", creation_time=1700000000, properties=VALUES,
                      annotations={symbol("x-opt-own"): n})


def send_all(connection, queue):
    sender = connection.create_sender(queue)
    for message in samples():
        sender.send(message)


def compare_all(connection, queue):
    def same(name, got, want):
        assert repr(got) == repr(want), f"{name}: got {got!r:.300}, want {want!r:.300}"

    receiver = connection.create_receiver(queue)
    for sample in samples():
        want = Message()
        want.decode(sample.encode())
        got = receiver.receive()
        receiver.accept()
        for field in FIELDS:
            same(field, getattr(got, field), getattr(want, field))
        for name, value in want.properties.items():
            same(name, got.properties[name], value)
        same("annotation", got.annotations["x-opt-own"], want.annotations["x-opt-own"])
        assert 3000 < got.ttl <= 3600, got.ttl


def situationd(*args, text=""):
    return subprocess.run(["situationd", *args], input=text, text=True, check=True, stdout=subprocess.PIPE).stdout


def mqsc(command):
    return situationd("mqsc", "QM2", text=command + "\n")


class Forwarder(MessagingHandler, TransactionHandler):
    """Forwards three messages in a transaction that it aborts, and again in one that it commits."""

    def __init__(self, source, target):
        super().__init__(auto_accept=False)
        self.source, self.target = source, target
        self.sender, self.transaction, self.waiting, self.seen = None, None, [], []

    def on_start(self, event):
        self.connection = event.container.connect(os.environ["QM2"])
        self.sender = event.container.create_sender(self.connection, self.target)
        self.timer = event.container.schedule(PATIENCE, self)
        event.container.create_receiver(self.connection, self.source)
        event.container.declare_transaction(self.connection, handler=self)

    def on_transaction_declared(self, event):
        self.transaction = event.transaction
        self.forward()

    def on_message(self, event):
        self.waiting.append((event.message, event.delivery))
        self.forward()

    def forward(self):
        while self.transaction and self.waiting:
            message, delivery = self.waiting.pop(0)
            self.seen.append(message.body)
            self.transaction.send(self.sender, Message(message.body))
            self.transaction.accept(delivery)
            if len(self.seen) == 3:
                self.transaction.abort()
                self.transaction = None
            elif len(self.seen) == 6:
                self.transaction.commit()

    def on_transaction_aborted(self, event):
        event.container.declare_transaction(self.connection, handler=self)

    def on_transaction_committed(self, event):
        self.timer.cancel()
        self.connection.close()

    def on_timer_task(self, event):
        raise AssertionError(f"no commit after {self.seen}")


class Features(unittest.TestCase):
    """Each test gets a connection and two new queues on QM2."""

    def setUp(self):
        self.queue = "Q" + uuid.uuid4().hex.upper()
        self.other = self.queue + ".OTHER"
        mqsc(f"DEFINE QLOCAL({self.queue})\nDEFINE QLOCAL({self.other})")
        self.connection = self.connect("QM2")
        self.sender = self.connection.create_sender(self.queue)

    def connect(self, qmgr):
        connection = BlockingConnection(os.environ[qmgr])
        self.addCleanup(connection.close)
        return connection

    def alter(self, attributes):
        mqsc(f"ALTER QLOCAL({self.queue}) {attributes}")

    def send(self, *bodies, **fields):
        for body in bodies:
            self.sender.send(Message(body, **fields))

    def expect(self, *bodies, queue=None, options=None):
        receiver = self.connection.create_receiver(queue or self.queue, name=str(uuid.uuid4()), options=options)
        for body in bodies:
            message = receiver.receive()
            self.assertEqual(message.body, body)
            if receiver.fetcher.unsettled:
                receiver.accept()
        receiver.close()
        return message

    def expect_empty(self):
        self.connection.close()
        status = mqsc(f"DISPLAY QSTATUS({self.queue}) CURDEPTH UNCOM")
        self.assertIn("CURDEPTH(0)", status)
        self.assertIn("UNCOM(NO)", status)

    def expect_refusal(self, reason):
        delivery = self.sender.send(Message("refused"), error_states=[])
        self.assertEqual(delivery.remote_state, Delivery.REJECTED)
        self.assertIn(reason, delivery.remote.condition.description)

    def test_kinds(self):
        send_all(self.connect("QM2"), self.queue)
        compare_all(self.connection, self.queue)
        self.expect_empty()

    def test_text_is_shared_with_q(self):
        self.send("Grüße")
        self.assertEqual(situationd("q", "-mQM2", "-I" + self.queue), "Grüße\n")
        situationd("q", "-mQM2", "-o" + self.queue, text="zurück\n")
        self.expect("zurück")

    def test_release(self):
        self.send("a")
        receiver = self.connection.create_receiver(self.queue)
        receiver.receive()
        receiver.release(delivered=False)
        self.assertEqual(receiver.receive().delivery_count, 0)

    def test_presettled(self):
        self.sender = self.connection.create_sender(self.queue, name="presettled", options=AtMostOnce())
        self.send(*range(20))
        self.expect(*range(20), options=AtMostOnce())
        self.expect_empty()

    def test_batch_with_read_ahead(self):
        self.alter("DEFREADA(YES)")
        self.send(*range(10))
        receiver = self.connection.create_receiver(self.queue)
        self.assertEqual([receiver.receive().body for _ in range(10)], [*range(10)])
        for _ in range(10):
            receiver.accept()
        self.expect_empty()

    def test_transactions(self):
        self.send(*"abc")
        forwarder = Forwarder(self.queue, self.other)
        Container(forwarder).run()
        self.assertEqual(forwarder.seen, [*"abcabc"])
        self.assertEqual(situationd("q", "-mQM2", "-I" + self.other).split(), [*"abc"])
        self.expect_empty()

    def test_browsing(self):
        self.send(*"abc")
        self.expect(*"abc", options=Copy())
        self.expect(*"abc")
        self.expect_empty()

    def test_selectors(self):
        for n in range(3):
            self.send(n, properties={"size": n}, correlation_id=f"{LONG_ID}{n}")
        self.expect(2, options=Selector("size > 1"))
        self.expect(1, options=Selector(f"JMSCorrelationID = '{LONG_ID}1'"))
        with self.assertRaisesRegex(LinkDetached, "2459"):
            self.expect(0, options=Selector("size >"))

    def test_replies_across_the_cluster(self):
        caller = self.connect("QM1")
        replies = caller.create_receiver(None, dynamic=True)
        request = Message("question", id=LONG_ID, reply_to=replies.remote_source.address)
        caller.create_sender(self.queue + "@QM2").send(request)
        asked = self.expect("question")
        reply = Message("answer", address=asked.reply_to, correlation_id=asked.id, durable=True)
        self.connection.create_sender(None).send(reply)
        self.assertEqual(replies.receive().correlation_id, LONG_ID)

    def test_priority(self):
        for priority in 0, 4, 200, 3:
            self.send(priority, priority=priority)
        self.expect(200, 4, 3, 0)

    def test_expiry(self):
        self.send("brief", ttl=1)
        self.send("lasting")
        end = time.monotonic() + PATIENCE
        while "brief" in situationd("q", "-mQM2", "-i" + self.queue):
            self.assertLess(time.monotonic(), end)
        self.expect("lasting")

    def test_later_delivery(self):
        delay = symbol("x-opt-delivery-delay")
        delivery = self.sender.send(Message("later", annotations={delay: 60000}), error_states=[])
        self.assertEqual(delivery.remote_state, Delivery.REJECTED)
        self.assertIn("no delayed delivery", delivery.remote.condition.description)
        self.send("now", annotations={delay: 0})
        self.expect("now")
        self.expect_empty()

    def test_full_queue(self):
        self.alter("MAXDEPTH(1)")
        self.send("a")
        self.expect_refusal("2053")
        self.expect("a")
        self.send("b")

    def test_disabled_queue(self):
        self.alter("PUT(DISABLED) GET(DISABLED)")
        self.expect_refusal("2051")
        with self.assertRaisesRegex(LinkDetached, "2016"):
            self.expect("nothing", options=Copy())

    def test_unknown_queue(self):
        for attach in self.connection.create_sender, self.connection.create_receiver:
            with self.assertRaisesRegex(LinkDetached, "amqp:not-found.*2085"):
                attach("UNKNOWN")

    def test_rejected(self):
        self.alter(f"BOQNAME({self.other})")
        self.send("bad")
        receiver = self.connection.create_receiver(self.queue)
        receiver.receive()
        receiver.reject()
        self.expect("bad", queue=self.other)
        self.expect_empty()

    def test_poison_that_ends_its_readers(self):
        self.alter(f"BOTHRESH(2) BOQNAME({self.other})")
        self.send("poison", "good")
        for backouts in range(2):
            connection = self.connect("QM2")
            receiver = connection.create_receiver(self.queue)
            message = receiver.receive()
            self.assertEqual((message.body, message.delivery_count), ("poison", backouts))
            connection.close()
        self.expect("good")
        self.expect("poison", queue=self.other)


if sys.argv[1] == "check":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[2:]], warnings="ignore")
else:
    step, member = {"send": (send_all, "QM2"), "compare": (compare_all, "QM3")}[sys.argv[1]]
    step(BlockingConnection(os.environ[member]), "CARTS")
