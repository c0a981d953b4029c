import jakarta.jms.*;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Returns HABIT QMGR QUEUE: a reader for returns.sh. Each habit is a method, and deals with the message "bad" in its own way. */
public class Returns extends Fixture {
    /** More than the queues' BOTHRESH. */
    static final int ATTEMPTS = 7;
    Session session;
    MessageConsumer consumer;

    void read(int mode) throws JMSException {
        session = connection.createSession(mode);
        consumer = session.createConsumer(queue);
    }

    void confirm(Message message) throws JMSException {
        if (session.getTransacted()) session.commit();
        else message.acknowledge();
    }

    /** Confirms the good messages, and returns with the bad one in hand. */
    void readUntilBad(int mode) throws JMSException {
        read(mode);
        while (true) {
            Message message = consumer.receive();
            String text = message.getBody(String.class);
            System.out.println("got: " + text);
            if (text.equals("bad")) return;
            confirm(message);
        }
    }

    void awaitPrefetch() throws Exception {
        while (mqsc("DISPLAY QSTATUS(" + queue + ") UNCOM").contains("UNCOM(NO)")) Thread.sleep(100);
    }

    void throwInTransaction() throws Exception {
        readUntilBad(Session.SESSION_TRANSACTED);
        throw new IllegalArgumentException("a bad message");
    }

    void throwBeforeAcknowledge() throws Exception {
        readUntilBad(Session.CLIENT_ACKNOWLEDGE);
        throw new IllegalArgumentException("a bad message");
    }

    void halt() throws Exception {
        readUntilBad(Session.SESSION_TRANSACTED);
        while (!mqsc("DISPLAY QSTATUS(" + queue + ") UNCOM").contains("UNCOM(2)")) Thread.sleep(100);
        Runtime.getRuntime().halt(1);
    }

    /** Qpid JMS declares the next transaction at once, so this reader goes on. */
    void rollBack() throws Exception {
        readUntilBad(Session.SESSION_TRANSACTED);
        session.rollback();
    }

    void rollBackTwo() throws Exception {
        read(Session.SESSION_TRANSACTED);
        for (int i = 0; i < 2; i++) {
            Message message = consumer.receive();
            System.out.println("got: " + message.getBody(String.class) + ", redelivered: " + message.getJMSRedelivered());
        }
        session.rollback();
    }

    void closeBeforeBad() throws Exception {
        read(Session.SESSION_TRANSACTED);
        confirm(expect(consumer, "before"));
        awaitPrefetch();
    }

    void forwardToFull() throws Exception { forward("FULL", "2053"); }

    void forwardToDisabled() throws Exception { forward("DISABLED", "2051"); }

    void forward(String target, String reason) throws Exception {
        read(Session.SESSION_TRANSACTED);
        confirm(expect(consumer, "before"));
        for (int attempts = 0; attempts < ATTEMPTS;) {
            String text = next(consumer).getBody(String.class); // the next message may overtake the bad one
            System.out.println("got: " + text);
            if (text.equals("bad")) attempts++;
            refused(JMSException.class, reason, () -> {
                session.createProducer(session.createQueue(target)).send(session.createTextMessage("result"));
                session.commit();
            });
            session.rollback();
        }
    }

    /** Without a transaction, BOTHRESH does not end the attempts. */
    void throwInListener() throws Exception {
        var attempts = new CountDownLatch(ATTEMPTS);
        read(Session.AUTO_ACKNOWLEDGE);
        expect(consumer, "before");
        consumer.setMessageListener(message -> {
            attempts.countDown();
            throw new IllegalArgumentException("a bad message");
        });
        equal(attempts.await(PATIENCE, TimeUnit.MILLISECONDS), true);
    }

    /** A request expires in the reader's buffer, by the clocks of both the reader and the queue manager. */
    void outwait() throws Exception {
        read(Session.SESSION_TRANSACTED);
        var request = auto.createTextMessage("brief");
        auto.createProducer(queue).send(request, DeliveryMode.PERSISTENT, 4, 1000);
        send("lasting");
        while (System.currentTimeMillis() <= request.getJMSExpiration() + 1000) Thread.sleep(100);
        confirm(expect(consumer, "lasting"));
    }

    public static void main(String[] args) throws Exception {
        try (var reader = new Returns().open(args[1], args[2])) {
            Returns.class.getDeclaredMethod(args[0]).invoke(reader);
        }
    }
}
