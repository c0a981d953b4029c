package bench;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A file with the lines "ROLE EVENT QUEUE NUMBER MILLISECONDS", shared by all clients of one cluster. */
final class EventLog {
    private final FileOutputStream file;
    private final String role;

    EventLog(String path, String role) throws IOException {
        this.file = new FileOutputStream(path, true);
        this.role = role;
    }

    /** Appends a line with one unbuffered write, so that a kill loses none. The body is "QUEUE NUMBER". */
    void add(String event, String body, long millis) {
        String line = role + " " + event + " " + body + " " + millis + "\n";
        try {
            file.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            Commands.fail(e);
        }
    }
}
