package bench;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jms.annotation.JmsListenerConfigurer;
import org.springframework.jms.config.JmsListenerEndpointRegistrar;
import org.springframework.jms.config.SimpleJmsListenerEndpoint;

/**
 * The reader of the outages, with the default settings of Spring Boot and Qpid JMS.
 * Arguments: URL EVENT-LOG ROLE QUEUE[:THREADS],... Commands: block, slow, recover, and watch,
 * which logs the arrivals on the present connection.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(JmsAutoConfiguration.class)
public class Reader implements JmsListenerConfigurer {
    private static final long NORMAL_MILLIS = 150;
    private static final long SLOW_MILLIS = 2000;
    private static final long LONG_MILLIS = 3000;

    private final String url;
    private final EventLog log;
    private final String[] queues;
    private final CountDownLatch blocked = new CountDownLatch(1);
    private final CountDownLatch recovered = new CountDownLatch(1);
    private volatile boolean mustBlock;
    private volatile long workMillis = NORMAL_MILLIS;
    private volatile JmsConnection connection;

    Reader(ApplicationArguments arguments) throws IOException {
        String[] args = arguments.getSourceArgs();
        url = args[0];
        log = new EventLog(args[1], args[2]);
        queues = args[3].split(",");
    }

    public static void main(String[] args) {
        var application = new SpringApplication(Reader.class);
        application.setBannerMode(Banner.Mode.OFF);
        Reader reader = application.run(args).getBean(Reader.class);
        Commands.serve(reader::run);
    }

    @Bean
    ConnectionFactory connectionFactory() {
        return new JmsConnectionFactory(url) {
            @Override
            public Connection createConnection() throws JMSException {
                var created = (JmsConnection) super.createConnection();
                connection = created;
                return created;
            }
        };
    }

    @Override
    public void configureJmsListeners(JmsListenerEndpointRegistrar registrar) {
        for (String listener : queues) {
            String[] parts = listener.split(":");
            String queue = parts[0];
            var endpoint = new SimpleJmsListenerEndpoint();
            endpoint.setId(queue);
            endpoint.setDestination(queue);
            if (parts.length > 1) {
                endpoint.setConcurrency(parts[1] + "-" + parts[1]);
            }
            endpoint.setMessageListener(this::work);
            registrar.registerEndpoint(endpoint);
        }
    }

    private String run(String[] words) throws InterruptedException {
        switch (words[0]) {
            case "watch" -> connection.addConnectionListener(new ArrivalListener(message -> logEvent("arrived", message)));
            case "block" -> {
                mustBlock = true;
                blocked.await();
            }
            case "slow" -> workMillis = SLOW_MILLIS;
            case "recover" -> {
                workMillis = NORMAL_MILLIS;
                recovered.countDown();
            }
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
        return "ok";
    }

    private void work(Message message) {
        try {
            if (message.getJMSRedelivered()) {
                logEvent("redelivered", message);
            }
            if (mustBlock) {
                blocked.countDown();
                recovered.await();
            }
            Thread.sleep(isLong(message) ? LONG_MILLIS : workMillis);
            logEvent("done", message);
        } catch (JMSException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isLong(Message message) throws JMSException {
        return message.propertyExists(Sender.LONG_UNTIL) && System.currentTimeMillis() < message.getLongProperty(Sender.LONG_UNTIL);
    }

    private void logEvent(String event, Message message) {
        try {
            log.add(event, message.getBody(String.class), System.currentTimeMillis());
        } catch (JMSException e) {
            Commands.fail(e);
        }
    }
}
