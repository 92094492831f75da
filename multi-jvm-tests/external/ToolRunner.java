import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Apache Kafka's command line tools one after the other in this JVM: the start of a JVM takes
 * ten times the processor time of a tool.
 *
 * <p>A request on standard input is a list of texts: the files for the tool's standard input,
 * output and error, its main class, and its arguments. The response is the exit code.
 */
public final class ToolRunner {
  private static final List<Runnable> SHUTDOWN_HOOKS = new ArrayList<>();
  private static Integer exitCode;

  private ToolRunner() {}

  /** Ends a tool where it would end its process. */
  private static final class ExitError extends Error {
    private static final long serialVersionUID = 1;

    ExitError(int code) {
      super("exit code " + code, null, false, false);
    }
  }

  public static void main(String[] arguments) throws IOException {
    DataInputStream requests = new DataInputStream(System.in);
    DataOutputStream responses = new DataOutputStream(System.out);
    Exit.setExitProcedure((code, message) -> exit(code));
    Exit.setHaltProcedure((code, message) -> exit(code));
    Exit.setShutdownHookAdder((name, hook) -> SHUTDOWN_HOOKS.add(hook));
    while (true) {
      String[] request;
      try {
        request = new String[requests.readInt()];
      } catch (EOFException end) {
        return;
      }
      for (int i = 0; i < request.length; i++) {
        request[i] = new String(requests.readNBytes(requests.readInt()), "UTF-8");
      }
      responses.writeInt(run(request));
      responses.flush();
    }
  }

  private static int run(String[] request) throws IOException {
    try (InputStream in = new FileInputStream(request[0]);
        PrintStream out = new PrintStream(request[1], "UTF-8");
        PrintStream err = new PrintStream(request[2], "UTF-8")) {
      System.setIn(in);
      System.setOut(out);
      System.setErr(err);
      exitCode = null;
      try {
        String[] arguments = Arrays.copyOfRange(request, 4, request.length);
        Class.forName(request[3])
            .getMethod("main", String[].class)
            .invoke(null, (Object) arguments);
      } catch (InvocationTargetException thrown) {
        if (exitCode == null) {
          thrown.getCause().printStackTrace(err);
          exitCode = 1;
        }
      } catch (ReflectiveOperationException e) {
        e.printStackTrace(err);
        exitCode = 1;
      }
      SHUTDOWN_HOOKS.forEach(Runnable::run);
      SHUTDOWN_HOOKS.clear();
      return exitCode == null ? 0 : exitCode;
    }
  }

  /** The first exit code counts: a tool may catch the error and exit once more. */
  private static void exit(int code) {
    if (exitCode == null) {
      exitCode = code;
    }
    throw new ExitError(code);
  }
}
