import java.io.Closeable;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Gives the compilations inside one Maven the same classes of Error Prone and NullAway, one compilation at a time. By itself javac loads its
 * plugins anew for each, and what Java has turned into machine code is lost. javac takes this class with {@code -XDprocloader=KeptPlugins}; where
 * it does not find it, it loads the same plugins in its own way.
 */
public final class KeptPlugins extends ClassLoader implements Closeable {

    /** A javac that fails before it has begun does not close its loader; the next one then does without the kept classes. */
    private static final long PATIENCE_MINUTES = 5;

    private static final Semaphore TURN = new Semaphore(1, true);
    /** By their paths; only for who has the turn. */
    private static final Map<String, ClassLoader> KEPT = new HashMap<>();

    private boolean hasTurn;

    public KeptPlugins(URL[] path, ClassLoader ofJavac) throws InterruptedException {
        this(path, ofJavac, TURN.tryAcquire(PATIENCE_MINUTES, TimeUnit.MINUTES));
    }

    private KeptPlugins(URL[] path, ClassLoader ofJavac, boolean hasTurn) {
        super(
                hasTurn
                        ? KEPT.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, ofJavac))
                        : new URLClassLoader(path, ofJavac));
        this.hasTurn = hasTurn;
    }

    @Override
    public void close() {
        if (hasTurn) {
            hasTurn = false;
            TURN.release();
        }
    }
}
