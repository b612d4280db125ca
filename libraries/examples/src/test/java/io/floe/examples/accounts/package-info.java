/// Tests of the accounts example.
@NullMarked
package io.floe.examples.accounts;

import org.jspecify.annotations.NullMarked;
