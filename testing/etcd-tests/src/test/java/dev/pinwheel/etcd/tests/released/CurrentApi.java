package dev.pinwheel.etcd.tests.released;

import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the public API from the project's poms, module descriptors, classes and commands. */
final class CurrentApi {
    private static final Path PROJECT = Project.ROOT;
    private static final Pattern MODULE = Pattern.compile("(?<=<module>)[^<]+");
    private static final Pattern COORDINATE = Pattern.compile("(?m)(?<=^ {2,4}<groupId>|^ {2}<artifactId>)[^<]+");
    private static final Pattern MODULE_FACT =
            Pattern.compile("(?m)(?<=^|^    )(module|exports|requires( static)? transitive) [\\w.]+(?=;| \\{)");
    private static final Pattern AUTOMATIC_MODULE = Pattern.compile("(?<=<Automatic-Module-Name>)[^<]+");
    private static final Pattern CLASSIFIER = Pattern.compile("(?<=<shadedClassifierName>)[^<]+");
    private static final Pattern BUILT_MODULE = Pattern.compile("(?<=build_once )\\S+");
    private static final Pattern MODULE_OF_TEST_CLASSES = Pattern.compile("[\\w-]+(?=/target/test-classes)");
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");
    private static final Pattern OPTION_IN_JAVA = Pattern.compile("(?<=\")--[a-z-]+(?=\")");

    private final Map<String, Map<String, String>> subjects = new TreeMap<>();

    private CurrentApi() {}

    static PublicApi collect() {
        CurrentApi api = new CurrentApi();
        matches(MODULE, read(PROJECT.resolve("pom.xml"))).forEach(module -> api.addArtifact(PROJECT.resolve(module)));
        Project.commands().forEach(api::addCommand);
        return new PublicApi(api.subjects);
    }

    private void addArtifact(Path module) {
        String pom = read(module.resolve("pom.xml"));
        if (pom.contains("<skip>true<") || pom.contains("<maven.deploy.skip>true<")) {
            return; // It is not published.
        }
        Path sources = module.resolve("src/main/java");
        Path descriptor = sources.resolve("module-info.java");
        List<String> facts =
                Files.exists(descriptor) ? matches(MODULE_FACT, read(descriptor)) : automaticModule(pom, sources);
        add(
                "artifact " + String.join(":", matches(COORDINATE, pom).subList(0, 2)),
                Stream.concat(facts.stream(), matches(CLASSIFIER, pom).stream().map(name -> "classifier " + name)));
        for (String fact : facts) {
            if (fact.startsWith("exports ")) {
                addPackage(sources, fact.substring("exports ".length()));
            }
        }
    }

    /** The API of a module without a descriptor is the package that has the module's name. */
    private static List<String> automaticModule(String pom, Path sources) {
        return matches(AUTOMATIC_MODULE, pom).stream()
                .filter(name -> Files.exists(sources.resolve(name.replace('.', '/'))))
                .flatMap(name -> Stream.of("module " + name, "exports " + name))
                .toList();
    }

    private void addPackage(Path sources, String name) {
        list(sources.resolve(name.replace('.', '/')))
                .map(file -> file.getFileName().toString())
                .filter(file -> file.endsWith(".java") && !file.equals("package-info.java"))
                .forEach(file -> addType(load(name + "." + file.replace(".java", ""))));
    }

    /** Returns the API of one type and its nested types. */
    static PublicApi of(Class<?> type) {
        CurrentApi api = new CurrentApi();
        api.addType(type);
        return new PublicApi(api.subjects);
    }

    private void addType(Class<?> type) {
        if (TypeSignature.isAccessible(type.getModifiers())) {
            subjects.put(type.getName(), TypeSignature.of(type));
            Stream.of(type.getDeclaredClasses()).forEach(this::addType);
        }
    }

    /** Adds the options that the comment at the start of a command explains, and that its code knows. */
    private void addCommand(Path command) {
        String script = read(command);
        String comment = script.lines().takeWhile(line -> line.startsWith("#")).collect(Collectors.joining("\n"));
        List<String> known =
                matches(OPTION, script.substring(comment.length()) + read(command.resolveSibling("toolchain.sh")));
        matches(BUILT_MODULE, script).forEach(module -> known.addAll(optionsIn(module, "src/main")));
        matches(MODULE_OF_TEST_CLASSES, script).forEach(module -> known.addAll(optionsIn(module, "src/test")));
        add(
                "command bin/" + command.getFileName(),
                matches(OPTION, comment).stream().filter(known::contains));
    }

    private static List<String> optionsIn(String module, String folder) {
        return sources(Project.module(module).resolve(folder))
                .flatMap(source -> matches(OPTION_IN_JAVA, read(source)).stream())
                .toList();
    }

    private void add(String subject, Stream<String> facts) {
        subjects.put(
                subject,
                facts.distinct().collect(Collectors.toMap(fact -> fact, fact -> "", (a, b) -> a, TreeMap::new)));
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.toList());
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, CurrentApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("compile the whole project first", e);
        }
    }

    private static Stream<Path> sources(Path dir) {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<Path> list(Path dir) {
        try (Stream<Path> files = Files.list(dir)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
