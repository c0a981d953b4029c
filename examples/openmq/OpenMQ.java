import com.sun.messaging.AdminConnectionConfiguration;
import com.sun.messaging.AdminConnectionFactory;
import com.sun.messaging.jms.management.server.DestinationState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import javax.management.InstanceNotFoundException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.remote.JMXConnector;

/**
 * Samples the queues of one OpenMQ broker over JMX, or closes a connection. openmq.sh starts it.
 * Any failure ends the program with one line; situationd logs that line and starts the program again.
 */
public class OpenMQ {
    static final String TYPE = "com.sun.messaging.jms.server:type=";
    /** The words of imqcmd. The attribute StateLabel has others. */
    static final Map<Integer, String> STATES = Map.of(
        DestinationState.RUNNING, "RUNNING", DestinationState.PAUSED, "PAUSED",
        DestinationState.PRODUCERS_PAUSED, "PRODUCERS_PAUSED", DestinationState.CONSUMERS_PAUSED, "CONSUMERS_PAUSED");

    /** The readers of one queue at this broker, and the one that has held messages longest. */
    static class Readers {
        int count;
        long heldFor;
        String heldBy = "";
    }

    final MBeanServerConnection broker;
    /** When a reader was first seen with unacknowledged messages, by reader and time of its last acknowledgement. */
    Map<String, Long> holding = new HashMap<>();

    OpenMQ(MBeanServerConnection broker) {
        this.broker = broker;
    }

    public static void main(String[] args) {
        if (args.length != 5 || !args[3].matches("sample|close") || !args[4].matches("[1-9][0-9]*")) {
            System.err.println("usage: openmq.sh sample SECONDS | openmq.sh close CONNECTION");
            System.exit(2);
        }
        try (JMXConnector connector = connect(args[0], args[1], Path.of(args[2]))) {
            OpenMQ mq = new OpenMQ(connector.getMBeanServerConnection());
            if (args[3].equals("close")) {
                mq.close(args[4]);
                return;
            }
            while (!System.out.checkError()) { // until the daemon is gone
                mq.sample();
                Thread.sleep(1000 * Long.parseLong(args[4]));
            }
        } catch (Exception e) {
            System.err.println("cannot use the broker at " + args[0] + ": " + e.toString().replaceAll("\\s+", " "));
            System.exit(1);
        }
    }

    static JMXConnector connect(String address, String user, Path password) throws Exception {
        java.util.logging.LogManager.getLogManager().reset(); // the client would print each exception a second time
        AdminConnectionFactory factory = new AdminConnectionFactory();
        factory.setProperty(AdminConnectionConfiguration.imqAddress, address);
        return factory.createConnection(user, Files.readString(password).strip());
    }

    /** Prints one line for each queue, and the line that ends a sample. */
    void sample() throws Exception {
        Map<String, Readers> readers = readers();
        for (ObjectName queue : broker.queryNames(new ObjectName(TYPE + "Destination,subtype=Monitor,desttype=q,*"), null)) {
            try {
                if (!(Boolean) broker.getAttribute(queue, "Temporary")) {
                    print(queue, readers);
                }
            } catch (InstanceNotFoundException e) {
                // The queue was deleted during this sample.
            }
        }
        System.out.println("{\"end\":true}");
    }

    void print(ObjectName queue, Map<String, Readers> readers) throws Exception {
        String name = (String) broker.getAttribute(queue, "Name");
        Readers here = readers.getOrDefault(name, new Readers());
        long remote = number(queue, "NumMsgsRemote");
        System.out.printf(
            "{\"item\":\"%s\",\"CURDEPTH\":%s,\"REMOTE\":%s,\"IPPROCS\":%s,\"LOCAL_READERS\":%s,"
                + "\"HELD_FOR\":%s,\"HELD_BY\":\"%s\",\"STATE\":\"%s\"}%n",
            name.replaceAll("[\\s:()\"'`\\\\]", "_"), Math.max(0, number(queue, "NumMsgs") - remote), remote,
            number(queue, "NumActiveConsumers"), here.count, here.heldFor, here.heldBy,
            STATES.getOrDefault(broker.getAttribute(queue, "State"), "UNKNOWN"));
    }

    long number(ObjectName queue, String attribute) throws Exception {
        return ((Number) broker.getAttribute(queue, attribute)).longValue();
    }

    /**
     * Lists the readers by queue. The time counts from the first sample in which a reader held messages, not from its last
     * acknowledgement: otherwise a reader that was idle for an hour would seem to hang as soon as it gets a message.
     */
    Map<String, Readers> readers() throws Exception {
        Map<String, Readers> byQueue = new HashMap<>();
        Map<String, Long> before = holding;
        holding = new HashMap<>();
        Object all = broker.invoke(new ObjectName(TYPE + "ConsumerManager,subtype=Monitor"), "getConsumerInfo", null, null);
        long now = System.nanoTime();
        for (CompositeData reader : all == null ? new CompositeData[0] : (CompositeData[]) all) {
            if (reader == null || reader.get("ConnectionID") == null || !"q".equals(reader.get("DestinationType"))) {
                continue; // it has ended, is connected to another broker, or reads a topic
            }
            Readers here = byQueue.computeIfAbsent((String) reader.get("DestinationName"), name -> new Readers());
            here.count++;
            Long pending = (Long) reader.get("NumMsgsPendingAcks");
            if (pending == null || pending == 0) {
                continue;
            }
            String key = reader.get("ConsumerID") + " " + reader.get("LastAckTime");
            holding.put(key, before.getOrDefault(key, now));
            long seconds = (now - holding.get(key)) / 1_000_000_000;
            if (seconds >= here.heldFor) {
                here.heldFor = seconds;
                here.heldBy = (String) reader.get("ConnectionID");
            }
        }
        return byQueue;
    }

    /** Does the same as imqcmd destroy cxn, but succeeds if the connection has already ended. */
    void close(String id) throws Exception {
        ObjectName manager = new ObjectName(TYPE + "ConnectionManager,subtype=Config");
        ObjectName[] open = (ObjectName[]) broker.invoke(manager, "getConnections", null, null);
        if (open != null && Arrays.stream(open).anyMatch(c -> id.equals(c.getKeyProperty("id")))) {
            broker.invoke(manager, "destroy", new Object[] {id}, new String[] {String.class.getName()});
        }
    }
}
