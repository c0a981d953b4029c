import jakarta.jms.*;
import java.util.Arrays;
import java.util.Objects;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A connection with Qpid JMS' default settings, and a queue. The variables QM1 to QM3 have the URLs. */
class Fixture implements AutoCloseable {
    static final long PATIENCE = 60_000;
    Connection connection;
    Session auto;
    Queue queue;

    interface Step { void run() throws Exception; }

    Fixture open(String qmgr, String name) throws JMSException {
        connection = new JmsConnectionFactory(System.getenv(qmgr)).createConnection();
        connection.start();
        auto = connection.createSession();
        queue = auto.createQueue(name);
        return this;
    }

    public void close() throws JMSException { connection.close(); }

    void send(String... texts) throws JMSException {
        try (var producer = auto.createProducer(queue)) {
            for (String text : texts) producer.send(auto.createTextMessage(text));
        }
    }

    void alter(String attributes) throws Exception { mqsc("ALTER QLOCAL(" + queue + ") " + attributes); }

    /** Waits until the queue has that depth, and no uncommitted message. */
    void settlesAt(int depth) throws Exception {
        long end = System.currentTimeMillis() + PATIENCE;
        while (true) {
            String status = mqsc("DISPLAY QSTATUS(" + queue + ") CURDEPTH UNCOM");
            if (status.contains("CURDEPTH(" + depth + ")") && status.contains("UNCOM(NO)")) return;
            if (System.currentTimeMillis() > end) throw new AssertionError("want depth " + depth + ": " + status);
            Thread.sleep(100);
        }
    }

    static String mqsc(String command) throws Exception {
        var process = new ProcessBuilder("situationd", "mqsc", "QM2").redirectErrorStream(true).start();
        try (var input = process.outputWriter()) { input.write(command + "\n"); }
        String output = new String(process.getInputStream().readAllBytes());
        if (process.waitFor() != 0) throw new AssertionError(output);
        return output;
    }

    static Message next(MessageConsumer consumer) throws JMSException {
        return Objects.requireNonNull(consumer.receive(PATIENCE), "no message came");
    }

    /** Receives these texts in order, and returns the last message. */
    static Message expect(MessageConsumer consumer, String... texts) throws JMSException {
        Message message = null;
        for (String text : texts) {
            message = next(consumer);
            equal(message.getBody(String.class), text);
        }
        return message;
    }

    static void equal(Object got, Object want) {
        if (!Objects.deepEquals(got, want)) {
            throw new AssertionError("got and want: %.500s".formatted(Arrays.deepToString(new Object[] {got, want})));
        }
    }

    static void refused(Class<? extends JMSException> kind, String reason, Step step) throws Exception {
        try {
            step.run();
        } catch (JMSException e) {
            if (kind.isInstance(e) && e.getMessage().contains(reason)) return;
            throw e;
        }
        throw new AssertionError("not refused with " + reason);
    }
}
