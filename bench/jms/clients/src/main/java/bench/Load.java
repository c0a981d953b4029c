package bench;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The client for throughput and memory: one thread, with the default settings of Qpid JMS.
 * "send URL QUEUE COUNT BATCH" and "receive URL QUEUE COUNT BATCH" return messages a second.
 * BATCH is the size of a transaction, or 0 for none. "idle URL QUEUE COUNT" adds readers until there are COUNT.
 */
public final class Load {
    private static final int BODY_BYTES = 1024;
    private static final long RECEIVE_MILLIS = 30_000;

    private final List<Connection> idleReaders = new ArrayList<>();
    private final Random random = new Random(1);

    public static void main(String[] args) {
        Commands.serve(new Load()::run);
    }

    private String run(String[] words) throws JMSException {
        var factory = new JmsConnectionFactory(words[1]);
        String queue = words[2];
        int count = Integer.parseInt(words[3]);
        if (words[0].equals("idle")) {
            while (idleReaders.size() < count) {
                idleReaders.add(connectIdleReader(factory, queue));
            }
            return "ok";
        }
        int batch = Integer.parseInt(words[4]);
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(batch > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
            // The time includes opening and closing the link, so that prefetch and pending acknowledgements count.
            long start = System.nanoTime();
            switch (words[0]) {
                case "send" -> send(session, queue, count, batch);
                case "receive" -> receive(session, queue, count, batch);
                default -> throw new IllegalArgumentException("unknown command " + words[0]);
            }
            return Double.toString(count * 1e9 / (System.nanoTime() - start));
        }
    }

    private void send(Session session, String queue, int count, int batch) throws JMSException {
        byte[] body = new byte[BODY_BYTES];
        try (MessageProducer producer = session.createProducer(session.createQueue(queue))) {
            for (int number = 1; number <= count; number++) {
                random.nextBytes(body); // a store could compress equal bodies
                ByteBuffer.wrap(body).putInt(number);
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                producer.send(message);
                commitIfDue(session, number, count, batch);
            }
        }
    }

    private static void receive(Session session, String queue, int count, int batch) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(session.createQueue(queue))) {
            for (int number = 1; number <= count; number++) {
                check(consumer.receive(RECEIVE_MILLIS), number);
                commitIfDue(session, number, count, batch);
            }
        }
    }

    private static void check(Message message, int number) throws JMSException {
        if (message == null) {
            throw new IllegalStateException("message " + number + " did not arrive");
        }
        int found = ((BytesMessage) message).readInt();
        if (found != number) {
            throw new IllegalStateException("expected message " + number + ", got " + found);
        }
    }

    private static void commitIfDue(Session session, int number, int count, int batch) throws JMSException {
        if (batch == 0) {
            return;
        }
        if (number % batch == 0 || number == count) {
            session.commit();
        }
    }

    private static Connection connectIdleReader(JmsConnectionFactory factory, String queue) throws JMSException {
        Connection connection = factory.createConnection();
        connection.setExceptionListener(Commands::fail);
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
        consumer.setMessageListener(message -> Commands.fail(new IllegalStateException("an idle reader got a message")));
        connection.start();
        return connection;
    }
}
