package dev.pinwheel.etcd.tests.v3.kv;

import dev.pinwheel.etcd.testing.Project;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** A sequence of recorded requests, with the responses from one version of real etcd. */
record RecordedScenario(List<Map<String, Object>> steps) {
    private static final Path DIRECTORY = Project.module("etcd-embedded").resolve("src/test/resources/golden-v3");

    static RecordedScenario read(String name, String version) {
        try (JsonParser parser =
                new JsonFactory().createParser(ObjectReadContext.empty(), DIRECTORY.resolve(name + ".json"))) {
            parser.nextToken();
            List<?> steps = (List<?>) RecordedMessages.map(value(parser)).get("steps");
            return new RecordedScenario(
                    steps.stream().map(step -> ofVersion(step, version)).toList());
        }
    }

    private static Map<String, Object> ofVersion(Object recorded, String version) {
        Map<String, Object> step = RecordedMessages.map(recorded);
        if (step.remove("differs") instanceof Map<?, ?> others && others.get(version) instanceof Map<?, ?> answer) {
            step.keySet().removeAll(List.of("response", "status"));
            step.putAll(RecordedMessages.map(answer));
        }
        return step;
    }

    private static Object value(JsonParser parser) {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            Map<String, Object> fields = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                fields.put(name, value(parser));
            }
            return fields;
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Object> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(parser));
            }
            return items;
        }
        return switch (parser.currentToken()) {
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> parser.getString();
        };
    }
}
