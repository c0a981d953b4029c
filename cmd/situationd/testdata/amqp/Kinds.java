import jakarta.jms.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** One message of each body type, with all headers and each type of property. */
class Kinds extends Fixture {
    static final String CORRELATION = "an id that is longer than the 24 bytes of CorrelId";
    static final long HOUR = 3_600_000;
    static final Map<String, Object> PROPERTIES = Map.of("aBoolean", true, "aByte", (byte) -1, "aShort", (short) 2,
        "anInt", 3, "aLong", 1L << 40, "aFloat", 1.5f, "aDouble", 0.1, "aString", "Köln", "empty", "");

    List<Message> samples() throws JMSException {
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        var bytes = auto.createBytesMessage();
        bytes.writeBytes(large);
        var map = auto.createMapMessage();
        for (var entry : PROPERTIES.entrySet()) map.setObject(entry.getKey(), entry.getValue());
        var stream = auto.createStreamMessage();
        stream.writeInt(7);
        stream.writeString("seven");
        return List.of(auto.createTextMessage("Grüße 😀"), auto.createTextMessage(""), auto.createTextMessage(),
            auto.createTextMessage("ü".repeat(1 << 20)), bytes, auto.createBytesMessage(), map, stream,
            auto.createObjectMessage(new ArrayList<>(List.of(1, "two"))), auto.createMessage());
    }

    /** The last message lists the ids and times that the client gave the others. */
    void sendAll() throws JMSException {
        var producer = auto.createProducer(queue);
        var stamps = new StringBuilder();
        for (Message message : samples()) {
            for (var entry : PROPERTIES.entrySet()) message.setObjectProperty(entry.getKey(), entry.getValue());
            message.setJMSCorrelationID(CORRELATION);
            message.setJMSType("sample");
            producer.send(message, DeliveryMode.PERSISTENT, 7, HOUR);
            stamps.append(stamp(message));
        }
        send(stamps.toString());
    }

    void compareAll() throws JMSException {
        var consumer = auto.createConsumer(queue);
        var stamps = new StringBuilder();
        for (Message want : samples()) {
            Message got = next(consumer);
            equal(got.getClass(), want.getClass());
            equal(body(got), body(want));
            for (var entry : PROPERTIES.entrySet()) equal(got.getObjectProperty(entry.getKey()), entry.getValue());
            equal(got.getJMSCorrelationID(), CORRELATION);
            equal(got.getJMSType(), "sample");
            equal(got.getJMSPriority(), 7);
            equal(got.getJMSDeliveryMode(), DeliveryMode.PERSISTENT);
            equal(got.getJMSRedelivered(), false);
            long minutesToLive = Math.round((got.getJMSExpiration() - got.getJMSTimestamp()) / 60_000.0);
            equal(minutesToLive, 60L);
            stamps.append(stamp(got));
        }
        expect(consumer, stamps.toString());
    }

    static String stamp(Message message) throws JMSException {
        return message.getJMSMessageID() + " " + message.getJMSTimestamp() + "\n";
    }

    static Object body(Message message) throws JMSException {
        if (!(message instanceof StreamMessage stream)) return message.getBody(Object.class);
        stream.reset();
        return List.of(stream.readObject(), stream.readObject());
    }
}
