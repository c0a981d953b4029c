import jakarta.jms.*;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Features check [NAME] | send | compare. Each method checkNAME gets a connection and a new queue on QM2. */
public class Features extends Kinds {
    static String[] numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toArray(String[]::new);
    }

    Session transacted() throws JMSException { return connection.createSession(Session.SESSION_TRANSACTED); }

    List<String> browse(String selector) throws JMSException {
        var texts = new ArrayList<String>();
        try (var browser = auto.createBrowser(queue, selector)) {
            for (var all = browser.getEnumeration(); all.hasMoreElements();) {
                texts.add(((TextMessage) all.nextElement()).getText());
            }
        }
        return texts;
    }

    void checkKinds() throws Exception {
        sendAll();
        compareAll();
    }

    void checkAutomaticAcknowledgements() throws Exception {
        for (int mode : new int[] {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE}) {
            send(numbers(0, 20));
            try (var session = connection.createSession(mode)) {
                expect(session.createConsumer(queue), numbers(0, 20));
            }
            settlesAt(0);
        }
    }

    // Each consumer closes with a prefetched message, as those of JmsTemplate.receive do.
    void checkShortLivedConsumers() throws Exception {
        alter("BOTHRESH(1) BOQNAME(BACKOUT)");
        send(numbers(0, 20));
        for (String text : numbers(0, 20)) {
            try (var session = connection.createSession(); var consumer = session.createConsumer(queue)) {
                equal(expect(consumer, text).getJMSRedelivered(), false);
            }
        }
        settlesAt(0);
    }

    void checkReceiveNoWait() throws Exception {
        var consumer = auto.createConsumer(queue);
        equal(consumer.receiveNoWait(), null);
        send(numbers(0, 20));
        for (String text : numbers(0, 20)) equal(consumer.receiveNoWait().getBody(String.class), text);
    }

    // The window grows when a receive runs into its timeout, so that timeout is short.
    void checkClientAcknowledgeBatches() throws Exception {
        send(numbers(0, 25));
        try (var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            var consumer = session.createConsumer(queue);
            for (int i = 0; i < 25; i++) {
                Message message = consumer.receive(200);
                equal(message.getBody(String.class), "" + i);
                if (i % 10 == 9) message.acknowledge();
            }
        }
        settlesAt(5);
        equal(expect(auto.createConsumer(queue), numbers(20, 25)).getJMSRedelivered(), true);
    }

    void checkRecover() throws Exception {
        send("a");
        var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        var consumer = session.createConsumer(queue);
        expect(consumer, "a");
        session.recover();
        expect(consumer, "a").acknowledge();
        settlesAt(0);
    }

    void checkListenerCommitsBatches() throws Exception { listenInBatches(transacted()); }

    void checkListenerAcknowledgesBatches() throws Exception {
        alter("DEFREADA(YES)");
        listenInBatches(connection.createSession(Session.CLIENT_ACKNOWLEDGE));
    }

    void listenInBatches(Session session) throws Exception {
        send(numbers(0, 30));
        var left = new CountDownLatch(30);
        session.createConsumer(queue).setMessageListener(message -> {
            left.countDown();
            if (left.getCount() % 10 != 0) return;
            try {
                if (session.getTransacted()) session.commit();
                else message.acknowledge();
            } catch (JMSException e) {
                e.printStackTrace();
            }
        });
        equal(left.await(PATIENCE, TimeUnit.MILLISECONDS), true);
        settlesAt(0);
    }

    void checkTransactedSends() throws Exception {
        var session = transacted();
        var producer = session.createProducer(queue);
        producer.send(session.createTextMessage("undone"));
        session.rollback();
        for (String text : numbers(0, 2500)) producer.send(session.createTextMessage(text));
        equal(browse(null), List.of());
        session.commit();
        producer.send(session.createTextMessage("abandoned"));
        session.close();
        settlesAt(2500);
        equal(browse(null), List.of(numbers(0, 2500)));
    }

    void checkRollback() throws Exception {
        send("a", "b", "c");
        var session = transacted();
        var consumer = session.createConsumer(queue);
        expect(consumer, "a", "b");
        session.rollback();
        equal(expect(consumer, "a", "b").getIntProperty("JMSXDeliveryCount"), 2);
        equal(expect(consumer, "c").getIntProperty("JMSXDeliveryCount"), 1);
        session.commit();
        settlesAt(0);
    }

    void checkCommitAfterConsumerCloses() throws Exception {
        send("a", "b");
        var session = transacted();
        try (var consumer = session.createConsumer(queue)) { expect(consumer, "a"); }
        session.commit();
        settlesAt(1);
        equal(expect(auto.createConsumer(queue), "b").getJMSRedelivered(), false);
    }

    void checkSelectors() throws Exception {
        var producer = auto.createProducer(queue);
        Message message = null;
        for (int i = 0; i < 4; i++) {
            message = auto.createTextMessage("" + i);
            message.setIntProperty("size", i);
            message.setStringProperty("colour", i < 2 ? "red" : "blue");
            message.setJMSCorrelationID(CORRELATION + i);
            message.setJMSType("type" + i);
            producer.send(message, DeliveryMode.PERSISTENT, 9 - i, 0);
        }
        equal(browse("colour LIKE 'r%' AND size BETWEEN 1 AND 3"), List.of("1"));
        equal(browse("missing IS NULL AND colour IN ('blue')"), List.of("2", "3"));
        equal(browse("JMSPriority > 8"), List.of("0"));
        equal(browse("JMSMessageID = '" + message.getJMSMessageID() + "'"), List.of("3"));
        equal(browse("JMSType = 'type1'"), List.of("1"));
        equal(browse("JMSDeliveryMode = 'PERSISTENT' AND JMSTimestamp > 0").size(), 4);
        expect(auto.createConsumer(queue, "JMSCorrelationID = '" + CORRELATION + "2'"), "2");
        settlesAt(3);
    }

    void checkRepliesAcrossTheCluster() throws Exception {
        try (var caller = new Fixture().open("QM1", queue + "@QM2")) {
            var replies = caller.auto.createTemporaryQueue();
            var request = caller.auto.createTextMessage("question");
            request.setJMSReplyTo(replies);
            caller.auto.createProducer(caller.queue).send(request);

            var server = transacted();
            Message asked = expect(server.createConsumer(queue), "question");
            var reply = server.createTextMessage("answer");
            reply.setJMSCorrelationID(asked.getJMSMessageID());
            server.createProducer(null).send(asked.getJMSReplyTo(), reply);
            server.commit();

            try (var consumer = caller.auto.createConsumer(replies, "JMSCorrelationID = '" + request.getJMSMessageID() + "'")) {
                expect(consumer, "answer");
            }
            replies.delete();
        }
    }

    void checkTemporaryQueue() throws Exception {
        try (var owner = new Fixture().open("QM2", "UNUSED")) {
            var temporary = owner.auto.createTemporaryQueue();
            owner.auto.close(); // the queue belongs to the connection
            queue = auto.createQueue(temporary.getQueueName());
            send("a");
            expect(owner.connection.createSession().createConsumer(temporary), "a");
        }
        refused(InvalidDestinationException.class, "2085", () -> auto.createConsumer(queue));
    }

    void checkPriority() throws Exception {
        var producer = auto.createProducer(queue);
        for (int priority : new int[] {0, 4, 9, 3}) {
            producer.send(auto.createTextMessage("" + priority), DeliveryMode.PERSISTENT, priority, 0);
        }
        expect(auto.createConsumer(queue), "9", "4", "3", "0");
    }

    void checkNonpersistent() throws Exception {
        var producer = auto.createProducer(queue);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        for (String text : numbers(0, 2500)) producer.send(auto.createTextMessage(text));
        equal(expect(auto.createConsumer(queue), numbers(0, 2500)).getJMSDeliveryMode(), DeliveryMode.NON_PERSISTENT);
    }

    // Qpid JMS itself refuses a message that expires in its buffer, which must not return for ever.
    void checkExpiry() throws Exception {
        var consumer = auto.createConsumer(queue);
        var brief = auto.createTextMessage("brief");
        for (int i = 0; i < 2; i++) auto.createProducer(queue).send(brief, DeliveryMode.PERSISTENT, 4, 1000);
        send("lasting");
        while (System.currentTimeMillis() <= brief.getJMSExpiration()) Thread.sleep(100);
        expect(consumer, "lasting");
        settlesAt(0);
    }

    void checkFullQueue() throws Exception {
        alter("MAXDEPTH(1)");
        var session = transacted();
        var producer = session.createProducer(queue);
        refused(JMSException.class, "2053", () -> {
            for (String text : numbers(0, 2)) producer.send(session.createTextMessage(text));
            session.commit();
        });
        settlesAt(0);
        producer.send(session.createTextMessage("fits"));
        session.commit();
        refused(ResourceAllocationException.class, "2053", () -> send("too many"));
        expect(auto.createConsumer(queue), "fits");
    }

    void checkDisabledQueue() throws Exception {
        alter("PUT(DISABLED) GET(DISABLED)");
        refused(JMSException.class, "2051", () -> send("a"));
        equal(auto.createConsumer(queue).receiveNoWait(), null);
    }

    void checkUnknownQueue() throws Exception {
        queue = auto.createQueue("UNKNOWN");
        refused(InvalidDestinationException.class, "2085", () -> send("a"));
        refused(InvalidDestinationException.class, "2085", () -> auto.createConsumer(queue));
    }

    void checkMessageTooLarge() throws Exception {
        alter("MAXMSGL(10000)");
        refused(JMSException.class, "2030", () -> send("x".repeat(20_000)));
    }

    void checkPoison() throws Exception {
        mqsc("DEFINE QLOCAL(ASIDE) REPLACE");
        alter("BOTHRESH(3) BOQNAME(ASIDE)");
        send("poison");
        var session = transacted();
        var consumer = session.createConsumer(queue);
        for (int count = 1; count <= 3; count++) {
            equal(expect(consumer, "poison").getIntProperty("JMSXDeliveryCount"), count);
            session.rollback();
        }
        send("good"); // sent earlier, it could overtake the poison message during a pause
        equal(expect(consumer, "good").getJMSRedelivered(), false);
        session.commit();
        expect(auto.createConsumer(auto.createQueue("ASIDE")), "poison");
        settlesAt(0);
    }

    static boolean passes(Method check) {
        var task = new FutureTask<>(() -> {
            String name = check.getName().toUpperCase(Locale.ROOT) + "." + ProcessHandle.current().pid();
            mqsc("DEFINE QLOCAL(" + name + ")");
            try (var features = new Features().open("QM2", name)) { return check.invoke(features); }
        });
        new Thread(task).start();
        try {
            task.get(2 * PATIENCE, TimeUnit.MILLISECONDS);
            System.out.println("ok " + check.getName());
            return true;
        } catch (Exception e) {
            System.out.println("FAILED " + check.getName());
            e.printStackTrace();
            return false;
        }
    }

    public static void main(String[] args) throws Exception {
        if (args[0].equals("check")) {
            List<Boolean> results = Arrays.stream(Features.class.getDeclaredMethods())
                .filter(method -> method.getName().startsWith(String.join("", args)))
                .sorted(Comparator.comparing(Method::getName)).map(Features::passes).toList();
            System.exit(results.isEmpty() || results.contains(false) ? 1 : 0);
        }
        boolean sends = args[0].equals("send");
        try (var kinds = new Kinds()) {
            kinds.open(sends ? "QM2" : "QM3", "CARTS");
            if (sends) kinds.sendAll();
            else kinds.compareAll();
        }
    }
}
