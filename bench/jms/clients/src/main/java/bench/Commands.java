package bench;

import java.io.BufferedReader;
import java.io.InputStreamReader;

/** The protocol with the Go harness: each line of input is a command, and gets one line of output. */
final class Commands {
    interface Handler {
        String run(String[] words) throws Exception;
    }

    private Commands() {}

    /** Prints "ready" and runs the commands. The process exits at an error or at the end of the input. */
    static void serve(Handler handler) {
        System.out.println("ready");
        try (var input = new BufferedReader(new InputStreamReader(System.in))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(handler.run(line.split(" ")));
            }
        } catch (Exception e) {
            fail(e);
        }
        Runtime.getRuntime().halt(0);
    }

    /** Exits without shutdown hooks, because Spring's hook waits for a blocked listener. */
    static void fail(Exception e) {
        e.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
