package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Limits the size of a YAML file after alias expansion, because Boot's loader expands aliases without any limit. */
final class YamlLimits {
    private static final int MAX_LEVELS = 100;
    private static final int MAX_NODES = 100_000;
    private static final int MAX_CHARACTERS = 16_000_000;

    private final KeyOrigin origin;
    private int nodes;
    private long characters;

    private YamlLimits(KeyOrigin origin) {
        this.origin = origin;
    }

    /** Returns the root node of each document, if the text is within the limits. */
    static List<Node> check(KeyOrigin origin, String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setCodePointLimit(Integer.MAX_VALUE);
        YamlLimits limits = new YamlLimits(origin);
        List<Node> roots = new ArrayList<>();
        for (Node root : new Yaml(options).composeAll(new StringReader(text))) {
            limits.visit(root, 0, 0);
            roots.add(root);
        }
        return roots;
    }

    private void visit(Node node, int level, long nameLength) {
        characters += nameLength + length(node);
        require(level <= MAX_LEVELS, "a recursive alias or more than " + MAX_LEVELS + " levels of nesting");
        require(++nodes <= MAX_NODES, "more than " + MAX_NODES + " values");
        require(characters <= MAX_CHARACTERS, "more than " + MAX_CHARACTERS + " characters in names and values");
        if (node instanceof SequenceNode list) {
            list.getValue().forEach(element -> visit(element, level + 1, nameLength + "[0]".length()));
        } else if (node instanceof MappingNode map) {
            for (NodeTuple entry : map.getValue()) {
                Node name = entry.getKeyNode();
                long before = characters;
                if (!(name instanceof ScalarNode)) {
                    visit(name, level + 1, 1);
                }
                visit(entry.getValueNode(), level + 1, nameLength + 1 + length(name) + characters - before);
            }
        }
    }

    private static int length(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
    }

    private void require(boolean holds, String excess) {
        if (!holds) {
            throw new SetupException(
                    "The document in " + origin + " has " + excess + " after expanding aliases.",
                    "Check the aliases, or split the document.");
        }
    }
}
