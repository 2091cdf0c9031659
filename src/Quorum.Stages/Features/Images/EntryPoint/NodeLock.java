import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Waits until no process has Elasticsearch's own lock on its data, in whatever container it runs. Arguments: the lock's file, seconds. */
class NodeLock {
    static final int STILL_LOCKED = 75;

    public static void main(String[] arguments) throws Exception {
        var file = Path.of(arguments[0]);
        if (!Files.exists(file)) return;
        for (var left = Integer.parseInt(arguments[1]); ; left--) {
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE); var lock = channel.tryLock()) {
                if (lock != null) return;
            }
            if (left <= 0) System.exit(STILL_LOCKED);
            Thread.sleep(1000);
        }
    }
}
