/// The object store on S3 and compatible servers. Only this package uses the AWS SDK.
@NullMarked
package io.floe.s3;

import org.jspecify.annotations.NullMarked;
