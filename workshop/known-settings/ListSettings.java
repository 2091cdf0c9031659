import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.elasticsearch.common.settings.ClusterSettings;
import org.elasticsearch.common.settings.IndexScopedSettings;
import org.elasticsearch.common.settings.Setting;
import org.elasticsearch.common.settings.Settings;
import org.elasticsearch.threadpool.ExecutorBuilder;
import org.elasticsearch.threadpool.ThreadPool;

/**
 * Lists the settings that the jars on the class path declare: those of a node, those of an index, and those of either that can change.
 * It also lists the values that each changeable cluster setting and the common static settings take, and the privileges if the jars have
 * security.
 * Arguments: the folder to write to, then the jars of the modules.
 */
class ListSettings {
    static final TreeSet<String> names = new TreeSet<>(), ofIndices = new TreeSet<>(), dynamic = new TreeSet<>();
    static final TreeMap<String, String> changeable = new TreeMap<>(), commonStatic = new TreeMap<>();

    /**
     * The static settings that people commonly put into elasticsearch.yml. Leave out a setting whose limits depend on the machine, such as
     * the size of a thread pool, and one that Quorum's task definitions override.
     */
    static final Pattern COMMON_STATIC = Pattern.compile(String.join("|",
        "bootstrap\\.memory_lock", "node\\.store\\.allow_mmap", "gateway\\..*", "discovery\\.initial_state_timeout",
        "cluster\\.(fault_detection|publish)\\..*", "thread_pool\\..*\\.queue_size", "transport\\.(connect_timeout|ping_schedule)",
        "http\\.(compression.*|cors\\..*|detailed_errors\\..*|max_.*|read_timeout)",
        "indices\\.(breaker|fielddata|memory|queries|query|requests)\\..*",
        "xpack\\.(ml|monitoring\\.templates|security\\.(audit|authc\\.(api_key|token))|watcher)\\.enabled"));

    public static void main(String[] arguments) throws Exception {
        try {
            Class.forName("org.elasticsearch.common.logging.LogConfigurator").getMethod("configureESLogging").invoke(null);
        } catch (NoSuchMethodException before8) {
            // 7.x needs no logging to load its classes.
        }
        ClusterSettings.BUILT_IN_CLUSTER_SETTINGS.forEach(ListSettings::add);
        // A few settings of indices, such as index.store.type, can be given to a node as well.
        IndexScopedSettings.BUILT_IN_INDEX_SETTINGS.forEach(ListSettings::add);
        for (ExecutorBuilder<?> pool : threadPool().builders()) pool.getRegisteredSettings().forEach(ListSettings::add);
        for (var index = 1; index < arguments.length; index++) addConstants(arguments[index]);
        Files.write(Path.of(arguments[0], "node"), names);
        Files.write(Path.of(arguments[0], "index"), ofIndices);
        Files.write(Path.of(arguments[0], "dynamic"), dynamic);
        Files.write(Path.of(arguments[0], "changeable"), changeable.values());
        Files.write(Path.of(arguments[0], "static"), commonStatic.values().stream().filter(line -> line.contains(" ")).toList());
        writePrivileges(Path.of(arguments[0], "privileges"));
        System.exit(0); // the thread pool's threads would keep the program alive
    }

    static void add(Setting<?> setting) {
        var name = setting.getKey().endsWith(".") ? setting.getKey() + "*" : setting.getKey();
        if (setting.hasNodeScope()) names.add(name);
        if (setting.hasIndexScope()) ofIndices.add(name);
        if (setting.isDynamic()) dynamic.add(name);
        if (!setting.hasNodeScope() || !(setting.isDynamic() || COMMON_STATIC.matcher(name).matches())) return;

        var list = setting.isDynamic() ? changeable : commonStatic;
        list.put(name, (name + " " + new Values(setting).form()).trim());
    }

    static void writePrivileges(Path file) throws Exception {
        try {
            var lines = new TreeSet<String>();
            for (var name : privileges("ClusterPrivilegeResolver")) lines.add("cluster " + name);
            for (var name : privileges("IndexPrivilege")) lines.add("index " + name);
            Files.write(file, lines);
        } catch (ClassNotFoundException withoutSecurity) {
            // Such a version uses the list of the closest one.
        }
    }

    static Collection<?> privileges(String type) throws Exception {
        var found = Class.forName("org.elasticsearch.xpack.core.security.authz.privilege." + type);
        return (Collection<?>) found.getMethod("names").invoke(null);
    }

    /** The pools' settings exist only in a pool, and its constructor differs from version to version. */
    static ThreadPool threadPool() throws Exception {
        var constructor = ThreadPool.class.getConstructors()[0];
        var types = constructor.getParameterTypes();
        var values = new Object[types.length];
        for (var index = 0; index < types.length; index++) {
            values[index] = switch (types[index].getSimpleName()) {
                case "Settings" -> Settings.builder().put("node.name", "any").build();
                case "MeterRegistry" -> types[index].getField("NOOP").get(null);
                case "BuiltInExecutorBuilders" ->
                    Class.forName("org.elasticsearch.threadpool.DefaultBuiltInExecutorBuilders").getConstructor().newInstance();
                default -> java.lang.reflect.Array.newInstance(types[index].getComponentType(), 0);
            };
        }
        return (ThreadPool) constructor.newInstance(values);
    }

    /** A module cannot be started outside a node, but it keeps its settings in constants. */
    static void addConstants(String file) throws Exception {
        try (var jar = new JarFile(file)) {
            for (var entry : jar.stream().map(each -> each.getName()).toList()) {
                if (!entry.startsWith("org/elasticsearch/") || !entry.endsWith(".class")) continue;
                var name = entry.substring(0, entry.lastIndexOf('.')).replace('/', '.');
                try {
                    for (var field : Class.forName(name, false, ClassLoader.getSystemClassLoader()).getDeclaredFields()) {
                        if (!Modifier.isStatic(field.getModifiers()) || !Setting.class.isAssignableFrom(field.getType())) continue;
                        field.setAccessible(true);
                        add((Setting<?>) field.get(null));
                    }
                } catch (LinkageError error) {
                    System.err.println("not read: " + name + ": " + error);
                }
            }
        }
    }

    /**
     * Finds out what a setting takes by trying values on its parser. The result is a form, its least and greatest value if it has
     * numbers, and the words that it takes besides. It is empty if any text will do, or if the form is none of those that Plan knows.
     */
    record Values(Setting<?> setting) {
        static final List<String> SAMPLES = List.of("true", "1", "10", "100", "1000", "100000", "0.5", "1s", "1m", "1h", "1d", "1mb", "1gb");

        String form() {
            if (setting.getKey().endsWith(".") || parsed("nonsense") != null || parsed("[]") != null) return "";

            var sample = SAMPLES.stream().map(this::parsed).filter(each -> each != null).findFirst().orElseGet(this::preset);
            if (sample instanceof Enum<?> constant) return "word" + taken(spellings(constant));
            return switch (sample == null ? "" : sample.getClass().getSimpleName()) {
                case "Boolean" -> "flag";
                case "Integer", "Long" -> "whole" + range(number -> parsed("" + number) != null) + taken(List.of("-1", "0"));
                case "Float", "Double" -> "thousandths" + range(number -> parsed("" + number / 1000.0) != null);
                case "TimeValue" -> "time" + range(number -> number >= 0 && parsed(number + "ms") != null) + taken(List.of("-1", "0"));
                case "ByteSizeValue" -> parsed("10%") != null
                    ? "memory"
                    : "size" + range(number -> number >= 0 && parsed(number + "b") != null) + taken(List.of("-1", "0"));
                case "RelativeByteSizeValue" -> "share";
                default -> "";
            };
        }

        static List<String> spellings(Enum<?> constant) {
            var words = new TreeSet<>(List.of("true", "false"));
            for (var each : constant.getDeclaringClass().getEnumConstants()) {
                words.addAll(List.of(each.name(), each.name().toLowerCase(Locale.ROOT), each.toString()));
            }
            return new ArrayList<>(words);
        }

        String taken(List<String> words) {
            return words.stream().filter(word -> parsed(word) != null).map(word -> " " + word).reduce("", String::concat);
        }

        /** A star stands for an end that is too far away to matter. */
        static String range(LongPredicate takes) {
            final long far = 1L << 52;
            for (long inside = 1; inside < far; inside *= 2) {
                if (takes.test(inside)) return " " + end(takes, inside, -far) + " " + end(takes, inside, far);
            }
            return " * *";
        }

        static String end(LongPredicate takes, long inside, long outside) {
            if (takes.test(outside)) return "*";
            while (Math.abs(outside - inside) > 1) {
                var middle = (inside + outside) / 2;
                if (takes.test(middle)) inside = middle;
                else outside = middle;
            }
            return "" + inside;
        }

        Object preset() {
            try {
                return concrete().getDefault(Settings.EMPTY);
            } catch (RuntimeException needsOthers) {
                return null;
            }
        }

        /** Returns null if the setting refuses the text by itself. What it demands of other settings is left out. */
        @SuppressWarnings("unchecked")
        Object parsed(String text) {
            var parser = (Function<String, Object>) field("parser");
            var validator = (Setting.Validator<Object>) field("validator");
            try {
                var value = parser.apply(text);
                validator.validate(value);
                return value;
            } catch (RuntimeException | AssertionError refused) {
                return null;
            }
        }

        Setting<?> concrete() {
            return setting instanceof Setting.AffixSetting<?> affix ? affix.getConcreteSettingForNamespace("any") : setting;
        }

        Object field(String name) {
            try {
                var field = Setting.class.getDeclaredField(name);
                field.setAccessible(true);
                return field.get(concrete());
            } catch (ReflectiveOperationException changed) {
                throw new IllegalStateException(changed);
            }
        }
    }
}
