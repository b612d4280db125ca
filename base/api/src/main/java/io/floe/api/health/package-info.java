/// How the parts of a node report their health findings.
@NullMarked
package io.floe.api.health;

import org.jspecify.annotations.NullMarked;
