package dev.pinwheel.etcd.tests.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Runs a parameterized test once for each transport in {@link V3Clients#TRANSPORTS}. The default build uses only one
 * transport. CI selects these tests by their tag and reruns them with all transports.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("each-transport")
@FieldSource("dev.pinwheel.etcd.tests.support.V3Clients#TRANSPORTS")
public @interface EachTransport {}
