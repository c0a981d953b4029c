import jakarta.jms.JMSContext;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Blocked URL QUEUE: gets one message in a transaction, and never finishes its work. */
public class Blocked {
    public static void main(String[] args) throws Exception {
        var context = new JmsConnectionFactory(args[0]).createContext(JMSContext.SESSION_TRANSACTED);
        var consumer = context.createConsumer(context.createQueue(args[1]));
        System.out.println("holds: " + consumer.receiveBody(String.class));
        Thread.currentThread().join();
    }
}
