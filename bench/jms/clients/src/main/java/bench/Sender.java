package bench;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The sender of the outages. Arguments: URL EVENT-LOG ROLE PLAN,PLAN...
 * A plan is a file with a line "MILLISECONDS QUEUE NUMBER IS-LONG" for each persistent message, and has its own connection.
 * The command "START END" sends all plans from the time START. A long job that begins after END takes the normal time.
 */
public final class Sender {
    static final String LONG_UNTIL = "longUntil";

    private record Planned(long offset, MessageProducer producer, String body, boolean isLong) {}

    private final List<Planned> plan = new ArrayList<>();
    private final Session session;
    private final EventLog log;

    private Sender(String url, EventLog log, Path file) throws JMSException, IOException {
        this.log = log;
        session = new JmsConnectionFactory(url).createConnection().createSession();
        Map<String, MessageProducer> producers = new HashMap<>();
        for (String line : Files.readAllLines(file)) {
            String[] words = line.split(" ");
            String queue = words[1];
            if (!producers.containsKey(queue)) {
                producers.put(queue, session.createProducer(session.createQueue(queue)));
            }
            plan.add(new Planned(Long.parseLong(words[0]), producers.get(queue), queue + " " + words[2], Boolean.parseBoolean(words[3])));
        }
    }

    public static void main(String[] args) throws Exception {
        var log = new EventLog(args[1], args[2]);
        List<Sender> senders = new ArrayList<>();
        for (String file : args[3].split(",")) {
            senders.add(new Sender(args[0], log, Path.of(file)));
        }
        Commands.serve(words -> {
            long start = Long.parseLong(words[0]);
            long end = Long.parseLong(words[1]);
            List<Thread> threads = senders.stream().map(sender -> new Thread(() -> sender.send(start, end))).toList();
            threads.forEach(Thread::start);
            for (Thread thread : threads) {
                thread.join();
            }
            return "ok";
        });
    }

    private void send(long start, long end) {
        try {
            for (Planned planned : plan) {
                // A wait counts from the schedule, so that a broker gains nothing by delaying the sender.
                long due = start + planned.offset();
                Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
                Message message = session.createTextMessage(planned.body());
                if (planned.isLong()) {
                    message.setLongProperty(LONG_UNTIL, end);
                }
                planned.producer().send(message);
                log.add("sent", planned.body(), due);
            }
        } catch (JMSException | InterruptedException | RuntimeException e) {
            Commands.fail(e);
        }
    }
}
