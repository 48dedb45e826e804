package dev.pinwheel.etcd.tck.certification;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that checks a time limit, and so can fail on a busy machine. Other tests' timeouts only detect hangs.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag(RealTime.TAG)
public @interface RealTime {
    String TAG = "real-time";
}
