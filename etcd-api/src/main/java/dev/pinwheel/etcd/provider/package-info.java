/** How the API, the recipes and the starter find the engine. Applications do not use it. */
@NullMarked
package dev.pinwheel.etcd.provider;

import org.jspecify.annotations.NullMarked;
