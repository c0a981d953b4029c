package bench;

import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.ClusterConnectionConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.server.cluster.impl.MessageLoadBalancingType;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.SlowConsumerPolicy;

/**
 * Runs one broker until the input ends. Arguments: FOLDER QUEUE,QUEUE... HOST:PORT MEMBER,MEMBER...
 * The members are the addresses of all brokers, including this one. Several form a cluster with redistribution.
 * Each line of input is answered once the broker has a bridge to all others.
 * -Dbench.checkSeconds above 0 tunes the broker: it looks for slow consumers that often, and detects a silent broker sooner.
 * -Dbench.bufferNanos sets the timeout of the journal's buffer.
 */
public final class Artemis {
    private static final String ACCEPTOR = "clients";
    private static final String CLUSTER = "C1";
    private static final int SLOW_MESSAGES_A_SECOND = 1;
    private static final int SLOW_CHECK_SECONDS = Integer.getInteger("bench.checkSeconds", 0);
    private static final boolean IS_TUNED = SLOW_CHECK_SECONDS > 0;
    private static final int UNLIMITED = -1;

    public static void main(String[] args) throws Exception {
        String address = args[2];
        List<String> members = List.of(args[3].split(","));
        Configuration config = configure(new File(args[0]), address);
        for (String queue : args[1].split(",")) {
            addQueue(config, queue);
        }
        if (members.size() > 1) {
            joinCluster(config, address, members);
        }
        ActiveMQServer broker = start(config);
        System.out.println("ready");
        var input = new BufferedReader(new InputStreamReader(System.in));
        while (input.readLine() != null) {
            awaitBridges(broker, members.size() - 1);
            System.out.println("ok");
        }
        System.exit(0);
    }

    private static Configuration configure(File folder, String address) throws Exception {
        Configuration config = new ConfigurationImpl();
        config.setName(address);
        config.setBrokerInstance(folder);
        config.setSecurityEnabled(false);
        config.setJMXManagementEnabled(false);
        config.setMaxDiskUsage(UNLIMITED);
        config.setJournalType(JournalType.NIO);
        config.setJournalBufferTimeout_NIO(Integer.getInteger("bench.bufferNanos", config.getJournalBufferTimeout_NIO()));
        config.addAcceptorConfiguration(ACCEPTOR, "tcp://" + address + "?protocols=CORE,AMQP");
        return config;
    }

    private static void addQueue(Configuration config, String queue) {
        var settings = new AddressSettings();
        settings.setRedistributionDelay(0);
        settings.setMaxDeliveryAttempts(UNLIMITED); // like BOTHRESH(0); a message that is set aside would count as lost
        if (IS_TUNED) {
            settings.setSlowConsumerPolicy(SlowConsumerPolicy.KILL);
            settings.setSlowConsumerThreshold(SLOW_MESSAGES_A_SECOND);
            settings.setSlowConsumerCheckPeriod(SLOW_CHECK_SECONDS);
        }
        config.addAddressSetting(queue, settings);
        config.addQueueConfiguration(QueueConfiguration.of(queue).setRoutingType(RoutingType.ANYCAST));
    }

    private static void joinCluster(Configuration config, String own, List<String> addresses) throws Exception {
        for (String address : addresses) {
            config.addConnectorConfiguration(address, "tcp://" + address);
        }
        var cluster = new ClusterConnectionConfiguration();
        cluster.setName(CLUSTER);
        cluster.setConnectorName(own);
        cluster.setStaticConnectors(addresses.stream().filter(address -> !address.equals(own)).toList());
        cluster.setMessageLoadBalancingType(MessageLoadBalancingType.ON_DEMAND);
        if (IS_TUNED) {
            tune(cluster);
        }
        config.addClusterConfiguration(cluster);
    }

    /** Sets the timeouts and the window of the example under "Configuring Cluster Connections" in Artemis' manual. */
    private static void tune(ClusterConnectionConfiguration cluster) {
        cluster.setClientFailureCheckPeriod(1_000);
        cluster.setConnectionTTL(5_000);
        cluster.setCallTimeout(5_000);
        cluster.setCallFailoverTimeout(30_000);
        cluster.setMaxRetryInterval(5_000);
        cluster.setConfirmationWindowSize(32_000);
    }

    private static ActiveMQServer start(Configuration config) throws Exception {
        ActiveMQServer broker = ActiveMQServers.newActiveMQServer(config);
        broker.start();
        // Artemis keeps running if its port is taken.
        var acceptor = broker.getRemotingService().getAcceptor(ACCEPTOR);
        if (acceptor == null || acceptor.getActualPort() <= 0) {
            System.err.println("cannot listen on " + config.getName());
            System.exit(1);
        }
        return broker;
    }

    /** Waits until the broker has that many bridges. The harness limits the time. */
    private static void awaitBridges(ActiveMQServer broker, int count) throws InterruptedException {
        var cluster = broker.getClusterManager().getClusterConnection(CLUSTER);
        while (cluster.getNodes().size() < count) {
            Thread.sleep(100);
        }
    }
}
