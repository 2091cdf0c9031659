import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.elasticsearch.common.logging.LogConfigurator;
import org.elasticsearch.xpack.core.security.authz.privilege.ActionClusterPrivilege;
import org.elasticsearch.xpack.core.security.authz.privilege.ClusterPrivilegeResolver;
import org.elasticsearch.xpack.core.security.authz.privilege.IndexPrivilege;

/**
 * Runs in a node's image, on the node's own jars. It prints a line for each action: "action", then "cluster" or "index", the action's
 * name, and the named privileges that grant it. No API lists either.
 */
public class ListActions {
    /** A text constant of a class file: the tag 1, two bytes of length, then the text. */
    private static final Pattern CONSTANT = Pattern.compile("\\x01\\x00(.)((?:cluster|indices):[\\w/:.-]+)", Pattern.DOTALL);

    private static final Pattern OWN_JAR = Pattern.compile("(elasticsearch-\\d.*|x-pack-.*)\\.jar");

    public static void main(String[] arguments) throws Exception {
        LogConfigurator.configureESLogging();

        var actions = new TreeSet<String>();
        for (var folder : Set.of("lib", "modules")) {
            try (var files = Files.walk(Path.of(folder))) {
                for (var jar : files.filter(file -> OWN_JAR.matcher(file.getFileName().toString()).matches()).toList()) {
                    addActions(jar, actions);
                }
            }
        }

        for (var action : actions) {
            var ofCluster = ClusterPrivilegeResolver.isClusterAction(action);
            var privileges = ofCluster ? clusterPrivileges(action) : IndexPrivilege.findPrivilegesThatGrant(action);
            System.out.println("action " + (ofCluster ? "cluster " : "index ") + action + " " + String.join(" ", privileges));
        }
    }

    private static void addActions(Path jar, Set<String> actions) throws Exception {
        try (var zip = new ZipFile(jar.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                if (!entry.getName().endsWith(".class")) continue;

                var bytes = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
                for (var constant = CONSTANT.matcher(bytes); constant.find(); ) {
                    // What goes on with * or [ is a pattern, or a step of an action that has a constant of its own.
                    var text = constant.group(2);
                    var isWhole = constant.group(1).charAt(0) == text.length();
                    if (isWhole && text.contains("/") && !text.endsWith("/")) actions.add(text);
                }
            }
        }
    }

    /** Leaves out the few that look at the request, such as manage_own_api_key. */
    private static Collection<String> clusterPrivileges(String action) {
        return ClusterPrivilegeResolver.names().stream()
            .filter(name -> ClusterPrivilegeResolver.resolve(name) instanceof ActionClusterPrivilege privilege
                && privilege.permission().check(action, null, null))
            .toList();
    }
}
