package bench;

import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The sender of the outages. Arguments: URL EVENT-LOG ROLE QUEUE,QUEUE...
 * The command "COUNT MILLISECONDS" sends COUNT persistent messages to each queue, at that interval.
 */
public final class Sender {
    private record Target(String queue, MessageProducer producer) {}

    private final List<Target> targets = new ArrayList<>();
    private final Session session;
    private final EventLog log;

    private Sender(String url, EventLog log, String[] queues) throws JMSException {
        this.log = log;
        session = new JmsConnectionFactory(url).createConnection().createSession();
        for (String queue : queues) {
            targets.add(new Target(queue, session.createProducer(session.createQueue(queue))));
        }
    }

    public static void main(String[] args) throws Exception {
        var sender = new Sender(args[0], new EventLog(args[1], args[2]), args[3].split(","));
        Commands.serve(words -> {
            sender.send(Integer.parseInt(words[0]), Long.parseLong(words[1]));
            return "ok";
        });
    }

    private void send(int count, long interval) throws JMSException, InterruptedException {
        var random = new Random(1);
        long start = System.currentTimeMillis();
        for (int number = 0; number < count; number++) {
            // A wait counts from the schedule, so that a broker gains nothing by delaying the sender.
            long due = start + number * interval;
            Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
            // MQ alternates between channels across all queues. A fixed order could tie a queue to one instance.
            Collections.shuffle(targets, random);
            for (Target target : targets) {
                String body = target.queue() + " " + number;
                target.producer().send(session.createTextMessage(body));
                log.add("sent", body, due);
            }
        }
    }
}
