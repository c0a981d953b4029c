import jakarta.jms.ConnectionFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.jms.JmsAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.support.JmsHeaders;
import org.springframework.messaging.handler.annotation.Header;

/**
 * Jobs --mq.url=URL --name=NAME: a Spring Boot reader of the queues in max_job.sh. A message is "JOB MILLISECONDS".
 * The reader prints "began" and "done", with NAME, JOB and the time. A job blocks while the file
 * block-all or block-JOB exists, and its first try also while block-first-JOB exists.
 */
@ImportAutoConfiguration(JmsAutoConfiguration.class)
public class Jobs {
    @Value("${name}")
    private String name;

    @JmsListener(destination = "BLOCKED")
    @JmsListener(destination = "POISON")
    @JmsListener(destination = "STALLED")
    @JmsListener(destination = "BURSTS")
    public void work(String message, @Header(JmsHeaders.REDELIVERED) boolean isRedelivered) throws InterruptedException {
        String[] words = message.split(" ");
        String job = words[0];
        print("began", job);
        while (blocks("all") || blocks(job) || (!isRedelivered && blocks("first-" + job))) {
            Thread.sleep(100);
        }
        Thread.sleep(Long.parseLong(words[1]));
        print("done", job);
    }

    private static boolean blocks(String cause) {
        return Files.exists(Path.of("block-" + cause));
    }

    private void print(String event, String job) {
        System.out.print(event + " " + name + " " + job + " " + System.currentTimeMillis() + "\n"); // one write for each line
    }

    @Bean
    ConnectionFactory connectionFactory(@Value("${mq.url}") String url, @Value("${name}") String name) {
        var factory = new JmsConnectionFactory(url);
        factory.setClientIDPrefix("jobs-" + name + "-");
        return factory;
    }

    public static void main(String[] args) {
        SpringApplication.run(Jobs.class, args);
    }
}
