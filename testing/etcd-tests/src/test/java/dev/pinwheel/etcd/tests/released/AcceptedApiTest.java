package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The core and each transport detect an outdated etcd-api by loading a marker class. Tests that the oldest release with
 * that class has every type and member that the module uses.
 */
@Tag("slow")
class AcceptedApiTest {
    private static final Pattern CHECK =
            Pattern.compile("unused = (\\w+)\\.class;.*?needs etcd-api (\\S+) or later", Pattern.DOTALL);
    private static final Pattern RELEASE = Pattern.compile("(?m)^\\| ([\\d.]+) \\| `(\\p{XDigit}+)` \\|");

    private final Map<String, Set<String>> namesByCommit = new HashMap<>();

    @TempDir
    private Path dir;

    @Test
    void coreAndTransports_useOnlyWhatTheAcceptedApiHas() throws Exception {
        Set<String> current = declaredIn(new ClassFileImporter().importPath(classesOf("etcd-api")));
        for (String module : List.of(
                "etcd-core",
                "etcd-transport-apache",
                "etcd-transport-jdk",
                "etcd-transport-jetty",
                "etcd-transport-okhttp")) {
            verify(module, current);
        }
    }

    private void verify(String module, Set<String> current) throws Exception {
        MatchResult check = versionCheckOf(module);
        String releases = Files.readString(Project.file("docs/internals/releasing.md"));
        for (MatchResult release : RELEASE.matcher(releases).results().toList()) {
            if (ReleasedBuild.hasApiClass(release.group(2), check.group(1))) {
                Set<String> missing = usedBy(module, current);
                missing.retainAll(current);
                assertThat(missing).as("what %s uses of etcd-api", module).anyMatch(name -> name.contains("("));
                missing.removeAll(releasedNames(release.group(2)));
                assertThat(missing)
                        .as(
                                "%s accepts etcd-api %s, which lacks these. Make it load a newer class than %s",
                                module, release.group(1), check.group(1))
                        .isEmpty();
                assertThat(check.group(2))
                        .as("the version that %s asks for", module)
                        .isEqualTo(release.group(1));
                return;
            }
        }
        assertThat(Project.version())
                .as("%s accepts no released etcd-api", module)
                .startsWith(check.group(2) + ".");
    }

    private static MatchResult versionCheckOf(String module) throws IOException {
        try (Stream<Path> files = Files.walk(Project.module(module).resolve("src/main/java"))) {
            Path source = files.filter(file -> file.toString().matches(".*(ApiVersion|TransportFactory)\\.java"))
                    .findFirst()
                    .orElseThrow();
            return CHECK.matcher(Files.readString(source)).results().findFirst().orElseThrow();
        }
    }

    private Set<String> releasedNames(String commit) throws Exception {
        Set<String> names = namesByCommit.get(commit);
        if (names == null) {
            ReleasedBuild api = ReleasedBuild.compileApi(commit, Files.createDirectory(dir.resolve(commit)));
            names = declaredIn(new ClassFileImporter().importPath(api.classes()));
            namesByCommit.put(commit, names);
        }
        return names;
    }

    private static Set<String> declaredIn(JavaClasses classes) {
        Set<String> names = new HashSet<>();
        for (JavaClass type : classes) {
            names.add(type.getName());
            type.getMembers().forEach(member -> names.add(nameOf(member)));
        }
        return names;
    }

    private static Set<String> usedBy(String module, Set<String> api) {
        Set<String> names = new TreeSet<>();
        // Import etcd-api too, or its members would not resolve.
        for (JavaClass type : new ClassFileImporter().importPaths(classesOf(module), classesOf("etcd-api"))) {
            if (api.contains(type.getName())) {
                continue;
            }
            type.getDirectDependenciesFromSelf()
                    .forEach(use -> names.add(use.getTargetClass().getName()));
            type.getAccessesFromSelf()
                    .forEach(use -> use.getTarget().resolveMember().ifPresent(member -> names.add(nameOf(member))));
        }
        return names;
    }

    private static String nameOf(JavaMember member) {
        return member.getOwner().getName() + "." + member.getName() + " " + member.getDescriptor();
    }

    private static Path classesOf(String module) {
        return Project.module(module).resolve("target/classes");
    }
}
