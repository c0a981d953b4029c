import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListenerConfigurer;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.SimpleJmsListenerEndpoint;
import org.springframework.jms.connection.CachingConnectionFactory;

/**
 * Jobs URL MEMBER KIND THREADS QUEUE...: the JMS readers of jobs.sh. The kinds are:
 *
 * <pre>
 * spring    Spring Boot's listeners, with THREADS for each queue
 * cached    the same on one shared connection
 * sessions  plain JMS, with a transacted session for each queue
 * session   plain JMS, with one transacted session for all queues
 * asks      like sessions, but each job of a queue *.B ends with a request to PRICES, and waits for the reply
 * answers   replies to each message
 * produces  like sessions, beside two producers whose transactions overlap
 * batch     receives without a time limit, and commits once its queue is empty or it has five messages
 * </pre>
 */
@ImportAutoConfiguration(JmsAutoConfiguration.class)
public class Jobs {
    private static final int BATCH_SIZE = 5;
    private static final long BATCH_WAIT_MILLIS = 300;
    private static final long REPLY_WAIT_MILLIS = 30_000;

    private static String url, member, kind, threads;
    private static List<String> queues;

    public static void main(String[] args) throws Exception {
        url = "failover:(" + args[0] + ")";
        member = args[1];
        kind = args[2];
        threads = args[3];
        queues = List.of(args).subList(4, args.length);
        switch (kind) {
            // Spring's shutdown hook can wait for ever for a blocked listener or a failover, and the test would not end.
            case "spring", "cached" -> SpringApplication.run(Jobs.class, "--spring.main.banner-mode=off", "--spring.main.register-shutdown-hook=false");
            case "sessions", "session", "asks", "answers", "produces" -> listen();
            case "batch" -> readBatches();
            default -> throw new IllegalArgumentException(kind);
        }
    }

    private static void work(Message message) {
        try {
            String[] words = message.getBody(String.class).split(" ");
            String job = words[0];
            print("began", job);
            while (blocks(member) || blocks(job) || (!message.getJMSRedelivered() && blocks("first-" + job))) {
                Thread.sleep(100);
            }
            Thread.sleep(Long.parseLong(words[1]));
            print("done", job);
        } catch (JMSException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean blocks(String cause) {
        return Files.exists(Path.of("block-" + cause));
    }

    private static void print(String event, String job) {
        System.out.print(event + " " + member + " " + job + " " + System.currentTimeMillis() + "\n"); // one write for each line
    }

    private static JmsConnectionFactory newFactory() {
        var factory = new JmsConnectionFactory(url);
        factory.setClientIDPrefix("jobs-" + member + "-");
        return factory;
    }

    @Bean
    ConnectionFactory connectionFactory() {
        return kind.equals("cached") ? new CachingConnectionFactory(newFactory()) : newFactory();
    }

    @Bean
    JmsListenerConfigurer listeners(ConnectionFactory factory) {
        return registrar -> {
            if (factory instanceof CachingConnectionFactory) { // Spring Boot's own containers unwrap it
                var containers = new DefaultJmsListenerContainerFactory();
                containers.setConnectionFactory(factory);
                containers.setSessionTransacted(true);
                registrar.setContainerFactory(containers);
            }
            for (String queue : queues) {
                var endpoint = new SimpleJmsListenerEndpoint();
                endpoint.setId(queue);
                endpoint.setDestination(queue);
                endpoint.setConcurrency(threads + "-" + threads);
                endpoint.setMessageListener(Jobs::work);
                registrar.registerEndpoint(endpoint);
            }
        };
    }

    private static void listen() throws JMSException, InterruptedException {
        Connection connection = newFactory().createConnection();
        Session shared = kind.equals("session") ? connection.createSession(Session.SESSION_TRANSACTED) : null;
        for (String queue : queues) {
            Session session = shared != null ? shared : connection.createSession(Session.SESSION_TRANSACTED);
            Session requests = kind.equals("asks") && queue.endsWith(".B") ? connection.createSession() : null;
            session.createConsumer(session.createQueue(queue)).setMessageListener(message -> {
                try {
                    if (kind.equals("answers")) {
                        session.createProducer(message.getJMSReplyTo()).send(session.createMessage());
                    } else {
                        work(message);
                    }
                    if (requests != null && !ask(requests)) {
                        session.rollback();
                        return;
                    }
                    commit(session);
                } catch (JMSException e) {
                    System.err.print(queue + ": " + e + "\n"); // the message comes again
                }
            });
        }
        if (kind.equals("produces")) {
            new Thread(() -> produce(connection, 7)).start();
            new Thread(() -> produce(connection, 11)).start();
        }
        connection.start();
        Thread.currentThread().join();
    }

    /** Sends a request, and reports whether it got a reply. */
    private static boolean ask(Session session) throws JMSException {
        Message request = session.createMessage();
        request.setJMSReplyTo(session.createTemporaryQueue());
        try (var replies = session.createConsumer(request.getJMSReplyTo()); var producer = session.createProducer(session.createQueue("PRICES"))) {
            producer.send(request);
            return replies.receive(REPLY_WAIT_MILLIS) != null;
        }
    }

    /** Sends batches to AUDIT. The next one begins at once, so one of two such producers is nearly always in a transaction. */
    private static void produce(Connection connection, int batchSize) {
        try {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue("AUDIT"));
            for (int n = 1; ; n++) {
                try {
                    producer.send(session.createMessage());
                } catch (JMSException e) {
                    System.err.print("send: " + e + "\n");
                }
                Thread.sleep(200);
                if (n % batchSize == 0) commit(session);
            }
        } catch (JMSException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void readBatches() throws JMSException {
        Connection connection = newFactory().createConnection();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(session.createQueue(queues.get(0)));
        connection.start();
        while (true) {
            Message message = consumer.receive();
            for (int n = 1; message != null; n++) {
                work(message);
                message = n < BATCH_SIZE ? consumer.receive(BATCH_WAIT_MILLIS) : null;
            }
            commit(session);
        }
    }

    private static void commit(Session session) {
        try {
            session.commit();
        } catch (JMSException e) {
            System.err.print("commit: " + e + "\n"); // the messages come again
        }
    }
}
