package dev.pinwheel.etcd.dagger;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import javax.inject.Qualifier;

/** Qualifies the {@code TransportFactory} binding that {@link EtcdV2Module} uses. */
@Qualifier
@Documented
@Retention(RetentionPolicy.RUNTIME)
public @interface EtcdV2 {}
