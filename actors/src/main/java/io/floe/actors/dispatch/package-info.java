/// Which threads run the actors of the data path.
@NullMarked
package io.floe.actors.dispatch;

import org.jspecify.annotations.NullMarked;
