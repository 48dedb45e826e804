package dev.pinwheel.etcd.spring;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;

/**
 * An ordinary way for an application to use its configuration. All its properties are below its name.
 *
 * @param settings For each property, the lines that can set it. The first setting has two valid values, an empty one
 *     and an invalid one, in that order.
 * @param reader Uses the beans, and returns its observations by name.
 */
record Idiom(
        String name,
        List<Class<?>> beans,
        List<List<String>> settings,
        Function<ApplicationContext, Map<String, Object>> reader) {

    /** Each setting has its lines separated by {@code |}, as in {@code size=2|size=3}. */
    static Idiom of(
            String name,
            List<Class<?>> beans,
            Function<ApplicationContext, Map<String, Object>> reader,
            String... settings) {
        List<List<String>> lines = Stream.of(settings)
                .map(setting -> Stream.of(setting.split("\\|"))
                        .map(line -> name + "." + line)
                        .toList())
                .toList();
        return new Idiom(name, beans, lines, reader);
    }

    /** Returns the lines that belong to this idiom. */
    List<String> linesIn(List<String> content) {
        return content.stream().filter(line -> line.startsWith(name + ".")).toList();
    }

    Map<String, String> observe(ApplicationContext context) {
        Map<String, String> observations = new TreeMap<>();
        reader.apply(context).forEach((what, value) -> observations.put(what, value.toString()));
        return observations;
    }

    @Override
    public String toString() {
        return name;
    }
}
