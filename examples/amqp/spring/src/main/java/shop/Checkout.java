package shop;

import jakarta.jms.ConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.handler.annotation.SendTo;

/** Turns each cart into an order. Spring also reads the properties from variables, such as MQ_USER. */
@SpringBootApplication
public class Checkout {
    @JmsListener(destination = "CARTS")
    @SendTo("ORDERS")
    public String order(String cart) {
        return "order of " + cart;
    }

    @Bean
    ConnectionFactory connectionFactory(Environment env) {
        var factory = new JmsConnectionFactory(env.getRequiredProperty("mq.url"));
        factory.setClientIDPrefix("checkout-");
        factory.setUsername(env.getProperty("mq.user"));
        factory.setPassword(env.getProperty("mq.password"));
        if (env.containsProperty("ssl.cert.file")) {
            var authority = PemSslStoreDetails.forCertificate(env.getProperty("ssl.cert.file"));
            factory.setSslContext(SslBundle.of(new PemSslStoreBundle(null, authority)).createSslContext());
        }
        return factory;
    }

    public static void main(String[] args) {
        SpringApplication.run(Checkout.class, args);
    }
}
