package dev.pinwheel.etcd.tests.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Gives a parameterized test each of {@link V3Clients#TRANSPORTS}. The default run has only one, so the tag lets CI run
 * the test again with all.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("each-transport")
@FieldSource("dev.pinwheel.etcd.tests.support.V3Clients#TRANSPORTS")
public @interface EachTransport {}
