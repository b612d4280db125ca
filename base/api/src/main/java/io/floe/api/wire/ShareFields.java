package io.floe.api.wire;

import io.floe.api.share.ShareError;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import java.util.ArrayList;
import java.util.List;

/// The bodies of share requests and replies.
///
/// ```
///  acknowledgements: count (4), then for each: first offset (8), last offset (8), type (1)
///  acquired ranges:  count (4), then for each: first offset (8), last offset (8), deliveries (4)
/// ```
///
/// Thread-safety: stateless.
final class ShareFields {
  private static final int ACKNOWLEDGEMENT_BYTES = 8 + 8 + 1;
  private static final int RANGE_BYTES = 8 + 8 + 4;
  private static final Acknowledgement.Type[] TYPES = {
    Acknowledgement.Type.ACCEPT,
    Acknowledgement.Type.RELEASE,
    Acknowledgement.Type.REJECT,
    Acknowledgement.Type.RENEW,
    Acknowledgement.Type.RETURN
  };

  private ShareFields() {}

  static int recordsMax(Fields.Reader in) {
    return bounded("recordsMax", in.int32());
  }

  private static int bounded(String field, int value) {
    if (value < 1 || value > Wire.SHARE_RECORDS_MAX) {
      throw new WireException(
          field + " is " + value + ", must be from 1 to " + Wire.SHARE_RECORDS_MAX);
    }
    return value;
  }

  static Fields.Writer acknowledgements(Fields.Writer out, List<Acknowledgement> all) {
    out.int32(all.size());
    for (Acknowledgement each : all) {
      out.int64(each.firstOffset()).int64(each.lastOffset()).choice(TYPES, each.type());
    }
    return out;
  }

  static List<Acknowledgement> acknowledgements(Fields.Reader in) {
    int count = bounded("the number of ranges", in.count("ranges", ACKNOWLEDGEMENT_BYTES));
    List<Acknowledgement> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(
          new Acknowledgement(
              in.notNegativeLong("offset"),
              in.notNegativeLong("offset"),
              in.choice(TYPES, "acknowledgement")));
    }
    return all;
  }

  static void ranges(Fields.Writer out, List<AcquiredRange> ranges) {
    out.int32(ranges.size());
    for (AcquiredRange range : ranges) {
      out.int64(range.firstOffset()).int64(range.lastOffset()).int32(range.deliveryCount());
    }
  }

  static List<AcquiredRange> ranges(Fields.Reader in) {
    List<AcquiredRange> ranges = new ArrayList<>();
    long records = 0;
    for (int left = in.count("ranges", RANGE_BYTES); left > 0; left--) {
      long first = in.notNegativeLong("offset");
      long last = in.notNegativeLong("offset");
      if (last < first || last - first >= Wire.SHARE_RECORDS_MAX - records) {
        throw new WireException("no fetch acquires the offsets from " + first + " to " + last);
      }
      records += last - first + 1;
      ranges.add(new AcquiredRange(first, last, in.notNegative("deliveries")));
    }
    return ranges;
  }

  /// An error that this version does not know promises nothing about the request's effect.
  static Reply.ShareRefused refused(String name, String message) {
    for (ShareError error : ShareError.values()) {
      if (error.name().equals(name)) {
        return new Reply.ShareRefused(error, message);
      }
    }
    return new Reply.ShareRefused(ShareError.OUTCOME_UNKNOWN, name + ": " + message);
  }
}
