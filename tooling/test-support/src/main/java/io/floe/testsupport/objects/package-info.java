/// Object stores for tests: their contract, a real S3 server, and faults.
@NullMarked
package io.floe.testsupport.objects;

import org.jspecify.annotations.NullMarked;
