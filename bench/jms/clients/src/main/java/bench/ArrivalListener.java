package bench;

import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.URI;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnectionListener;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;

/** Reports each message that reaches Qpid JMS, including prefetched ones that the application has not seen. */
record ArrivalListener(Consumer<Message> onArrival) implements JmsConnectionListener {
    @Override
    public void onInboundMessage(JmsInboundMessageDispatch delivery) {
        onArrival.accept(delivery.getMessage());
    }

    @Override public void onConnectionEstablished(URI broker) {}
    @Override public void onConnectionFailure(Throwable cause) {}
    @Override public void onConnectionInterrupted(URI broker) {}
    @Override public void onConnectionRestored(URI broker) {}
    @Override public void onSessionClosed(Session session, Throwable cause) {}
    @Override public void onConsumerClosed(MessageConsumer consumer, Throwable cause) {}
    @Override public void onProducerClosed(MessageProducer producer, Throwable cause) {}
}
