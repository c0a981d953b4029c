import jakarta.jms.*;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.jms.JmsException;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** Programs outlast a passing fault. Each method checkNAME gets a connection and a new queue on QM2. */
public class Faults extends Fixture {
    /** Longer than a login may take, and than QM3's idle timeout. */
    static final long REST = 12_000;

    final CachingConnectionFactory cache = new CachingConnectionFactory(new JmsConnectionFactory(System.getenv("QM2")));

    public void close() throws JMSException {
        cache.destroy();
        super.close();
    }

    void checkCachedProducerAfterLongMessage() throws Exception {
        var template = new JmsTemplate(cache);
        template.convertAndSend(queue, "before");
        refused(JMSException.class, "2031", () -> {
            try {
                template.convertAndSend(queue, new byte[5_000_000]);
            } catch (JmsException e) {
                throw (JMSException) e.getCause();
            }
        });
        template.convertAndSend(queue, "after");
        expect(auto.createConsumer(queue), "before", "after");
    }

    void checkCachedListenerAfterGetDisabled() throws Exception {
        var bodies = new LinkedBlockingQueue<String>();
        var container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(cache);
        container.setDestination(queue);
        container.setSessionTransacted(true);
        container.setMessageListener((SessionAwareMessageListener<TextMessage>)
            (message, session) -> bodies.add(message.getText()));
        container.afterPropertiesSet();
        container.start();
        try {
            send("before");
            equal(bodies.poll(PATIENCE, TimeUnit.MILLISECONDS), "before");
            alter("GET(DISABLED)");
            send("during");
            equal(bodies.poll(2, TimeUnit.SECONDS), null);
            alter("GET(ENABLED)");
            equal(bodies.poll(PATIENCE, TimeUnit.MILLISECONDS), "during");
            settlesAt(0);
        } finally {
            container.shutdown();
        }
    }

    void checkRestBeforeFirstUse() throws Exception { sendAfterRest(System.getenv("QM2")); }

    void checkRestBeyondIdleTimeout() throws Exception { sendAfterRest(System.getenv("QM3") + "?jms.awaitClientID=false"); }

    void sendAfterRest(String url) throws Exception {
        try (var context = new JmsConnectionFactory(url).createContext()) {
            Thread.sleep(REST);
            context.createProducer().send(context.createQueue(queue + "@QM2"), "first");
        }
        expect(auto.createConsumer(queue), "first");
    }

    // The replier is on QM2 and the requester on QM2 or QM1. The script checks that no dead letter results.
    void checkLateReplies() throws Exception {
        for (String qmgr : new String[] {"QM2", "QM1"}) {
            try (var caller = new Fixture().open(qmgr, queue + "@QM2")) {
                var request = caller.auto.createTextMessage("question");
                request.setJMSReplyTo(caller.auto.createTemporaryQueue());
                caller.auto.createProducer(caller.queue).send(request);
            }
            try (var server = connection.createSession(Session.SESSION_TRANSACTED)) {
                Message asked = expect(server.createConsumer(queue), "question");
                equal(asked.getJMSRedelivered(), false);
                server.createProducer(asked.getJMSReplyTo()).send(server.createTextMessage("late"));
                server.createProducer(null).send(asked.getJMSReplyTo(), server.createTextMessage("late"));
                server.commit();
            }
            settlesAt(0);
        }
    }

    public static void main(String[] args) throws Exception {
        int status = 0;
        Method[] methods = Faults.class.getDeclaredMethods();
        Arrays.sort(methods, Comparator.comparing(Method::getName));
        for (Method check : methods) {
            if (!check.getName().startsWith("check")) continue;
            String name = check.getName().toUpperCase(Locale.ROOT);
            mqsc("DEFINE QLOCAL(" + name + ")");
            try (var faults = new Faults().open("QM2", name)) {
                check.invoke(faults);
                System.out.println("result: ok " + check.getName());
            } catch (Exception e) {
                System.out.println("FAILED " + check.getName());
                e.printStackTrace();
                status = 1;
            }
        }
        System.exit(status);
    }
}
