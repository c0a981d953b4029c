import com.ibm.mq.constants.CMQC;
import com.ibm.mq.constants.CMQCFC;
import com.ibm.mq.constants.MQConstants;
import com.ibm.mq.headers.pcf.PCFMessage;
import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.regex.*;

/**
 * Reads MQSC commands, one a line, and prints the PCF request for each in hexadecimal. All numbers and
 * layouts come from IBM's classes. The argument is tables.txt, which has IBM's names of attributes.
 */
public class Requests implements CMQC, CMQCFC {
    /** An inquiry with its parameters for the name and the attributes, and the tables of its attributes. */
    record Inquiry(int command, int name, int list, String... tables) {}

    static final Inquiry QUEUE = new Inquiry(MQCMD_INQUIRE_Q, MQCA_Q_NAME, MQIACF_Q_ATTRS, "queueAttrs");
    static final Map<String, Inquiry> INQUIRIES = Map.of(
        "QSTATUS", new Inquiry(MQCMD_INQUIRE_Q_STATUS, MQCA_Q_NAME, MQIACF_Q_STATUS_ATTRS, "queueStatusAttrs", "applicationAttrs"),
        "CLUSQMGR", new Inquiry(MQCMD_INQUIRE_CLUSTER_Q_MGR, MQCA_CLUSTER_Q_MGR_NAME, MQIACF_CLUSTER_Q_MGR_ATTRS, "memberAttrs", "agentAttrs"),
        "CHANNEL", new Inquiry(MQCMD_INQUIRE_CHANNEL, MQCACH_CHANNEL_NAME, MQIACF_CHANNEL_ATTRS, "channelAttrs", "agentAttrs"),
        "CHSTATUS", new Inquiry(MQCMD_INQUIRE_CHANNEL_STATUS, MQCACH_CHANNEL_NAME, MQIACH_CHANNEL_INSTANCE_ATTRS, "channelStatusAttrs"),
        "QMGR", new Inquiry(MQCMD_INQUIRE_Q_MGR, 0, MQIACF_Q_MGR_ATTRS, "qmgrAttrs"),
        "QMSTATUS", new Inquiry(MQCMD_INQUIRE_Q_MGR_STATUS, 0, MQIACF_Q_MGR_STATUS_ATTRS, "qmgrStatusAttrs"),
        "CONN", new Inquiry(MQCMD_INQUIRE_CONNECTION, 0, MQIACF_CONNECTION_ATTRS, "connectionAttrs", "applicationAttrs"),
        "NAMELIST", new Inquiry(MQCMD_INQUIRE_NAMELIST, MQCA_NAMELIST_NAME, MQIACF_NAMELIST_ATTRS, "namelistAttrs"),
        "LISTENER", new Inquiry(MQCMD_INQUIRE_LISTENER, MQCACH_LISTENER_NAME, MQIACF_LISTENER_ATTRS, "listenerAttrs"),
        "LSSTATUS", new Inquiry(MQCMD_INQUIRE_LISTENER_STATUS, MQCACH_LISTENER_NAME, MQIACF_LISTENER_STATUS_ATTRS, "listenerStatusAttrs"));
    static final Map<String, Integer> QUEUE_TYPES = Map.of("QLOCAL", MQQT_LOCAL, "QALIAS", MQQT_ALIAS, "QCLUSTER", MQQT_CLUSTER);
    static final Map<String, Integer> OPERATORS = Map.of("EQ", MQCFOP_EQUAL, "NE", MQCFOP_NOT_EQUAL, "GT", MQCFOP_GREATER, "LK", MQCFOP_LIKE);
    static final Map<String, Integer> VALUES = Map.of("UOWSTATE NONE", MQUOWST_NONE, "CHLTYPE CLUSSDR", MQConstants.MQCHT_CLUSSDR, "CHLTYPE CLUSRCVR", MQConstants.MQCHT_CLUSRCVR);
    static final Pattern WORD = Pattern.compile("(\\w+)(?:\\(([^)]*)\\))?");
    static final Map<String, String> NAMES = new HashMap<>();

    public static void main(String[] args) throws Exception {
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            String[] sides = line.split(" = ");
            if (sides.length != 2) continue;
            // A row may go on with a width, or with a second name, which is the one that requests use.
            var names = Arrays.stream(sides[1].split(" ")).filter(name -> name.matches("MQ[BCI]A.*")).toList();
            if (!names.isEmpty()) NAMES.put(sides[0], names.get(names.size() - 1));
        }
        for (String line : new BufferedReader(new InputStreamReader(System.in, "UTF-8")).lines().toList()) {
            var bytes = new ByteArrayOutputStream();
            request(line).write(new DataOutputStream(bytes), MQENC_INTEGER_REVERSED | MQENC_DECIMAL_REVERSED | MQENC_FLOAT_IEEE_REVERSED, 1208);
            System.out.println(HexFormat.of().formatHex(bytes.toByteArray()));
        }
    }

    static PCFMessage request(String text) {
        if (text.startsWith("DISPLAY POLICY(")) {
            var m = new PCFMessage(MQCMD_INQUIRE_PROT_POLICY);
            m.addParameter(MQCA_POLICY_NAME, text.substring(15, text.length() - 1));
            return m;
        }
        if (text.startsWith("DISPLAY ")) return inquiry(WORD.matcher(text.substring(8).replace("'", "")).results().toList());
        var m = new PCFMessage(MQCMD_ESCAPE);
        m.addParameter(MQIACF_ESCAPE_TYPE, MQET_MQSC);
        m.addParameter(MQCACF_ESCAPE_TEXT, text);
        return m;
    }

    static PCFMessage inquiry(List<MatchResult> words) {
        String noun = words.get(0).group(1), name = words.get(0).group(2);
        Inquiry q = noun.equals("QUEUE") || QUEUE_TYPES.containsKey(noun) ? QUEUE : INQUIRIES.get(noun);
        var m = new PCFMessage(MQCFT_COMMAND_XR, q.command, 1, true);
        m.getHeader().setVersion(MQCFH_VERSION_3);
        if (q.name != 0) m.addParameter(q.name, name);
        if (noun.equals("CONN") && name.equals("*")) m.addParameter(MQBACF_GENERIC_CONNECTION_ID, new byte[0]);
        if (QUEUE_TYPES.containsKey(noun)) m.addParameter(MQIA_Q_TYPE, (int) QUEUE_TYPES.get(noun));
        List<Integer> wanted = new ArrayList<>();
        for (MatchResult word : words.subList(1, words.size())) {
            String value = word.group(2);
            switch (word.group(1)) {
                case "ALL" -> {}
                case "EXTCONN" -> m.addParameter(MQBACF_CONNECTION_ID, HexFormat.of().parseHex(value + name));
                case "TYPE" -> {
                    if (noun.equals("CONN")) m.addParameter(MQIACF_CONN_INFO_TYPE, MQConstants.getIntValue("MQIACF_CONN_INFO_" + value));
                    else m.addParameter(MQIACF_Q_STATUS_TYPE, value.equals("HANDLE") ? MQIACF_Q_HANDLE : MQIACF_Q_STATUS);
                }
                case "WHERE" -> {
                    String[] w = value.split(" ", 3);
                    int id = attribute(q, w[0]);
                    if (id >= MQCA_FIRST) m.addFilterParameter(id, OPERATORS.get(w[1]), w[2]);
                    else m.addFilterParameter(id, OPERATORS.get(w[1]), number(w[0], w[2]));
                }
                default -> wanted.add(attribute(q, word.group(1)));
            }
        }
        // The classes write the elements of a list big-endian, whatever encoding is asked for.
        if (!wanted.isEmpty()) m.addParameter(q.list, wanted.stream().mapToInt(Integer::reverseBytes).toArray());
        return m;
    }

    static int number(String keyword, String value) {
        Integer named = VALUES.get(keyword + " " + value);
        return named != null ? named : Integer.parseInt(value);
    }

    static int attribute(Inquiry q, String keyword) {
        for (String table : q.tables) {
            String name = NAMES.get("pcf." + table + " " + keyword);
            if (name != null) return MQConstants.getIntValue(name);
        }
        throw new IllegalArgumentException("tables.txt has no " + keyword);
    }
}
