/** Distributed coordination recipes. Start with {@link dev.pinwheel.etcd.recipes.Recipes}. */
@NullMarked
package dev.pinwheel.etcd.recipes;

import org.jspecify.annotations.NullMarked;
