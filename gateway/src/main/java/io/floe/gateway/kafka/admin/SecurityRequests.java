package io.floe.gateway.kafka.admin;

import io.floe.gateway.kafka.protocol.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;

/// ACLs, SCRAM users and quotas, answered as a Kafka does that has no authorizer and none of them:
/// there is nothing to see, and what would set some is refused, since nothing would enforce it.
///
/// Thread-safety: stateless.
public final class SecurityRequests {
  private static final String NO_AUTHORIZER =
      "nothing is authorized here: there are no ACLs, and none can be made";

  private SecurityRequests() {}

  public static void describeAcls(Call<DescribeAclsRequest> call) {
    call.answer(
        new DescribeAclsResponse(
            new DescribeAclsResponseData()
                .setErrorCode(Errors.SECURITY_DISABLED.code())
                .setErrorMessage(NO_AUTHORIZER),
            call.version()));
  }

  public static void createAcls(Call<CreateAclsRequest> call) {
    call.refuse(Errors.SECURITY_DISABLED.exception(NO_AUTHORIZER));
  }

  public static void deleteAcls(Call<DeleteAclsRequest> call) {
    call.refuse(Errors.SECURITY_DISABLED.exception(NO_AUTHORIZER));
  }

  public static void describeQuotas(Call<DescribeClientQuotasRequest> call) {
    call.answer(
        new DescribeClientQuotasResponse(
            // Null would mean a failure.
            new DescribeClientQuotasResponseData().setEntries(List.of())));
  }

  public static void alterQuotas(Call<AlterClientQuotasRequest> call) {
    AlterClientQuotasResponseData data = new AlterClientQuotasResponseData();
    for (AlterClientQuotasRequestData.EntryData entry : call.request().data().entries()) {
      AlterClientQuotasResponseData.EntryData refused =
          new AlterClientQuotasResponseData.EntryData()
              .setErrorCode(Errors.INVALID_REQUEST.code())
              .setErrorMessage("client quotas are not supported: nothing would enforce them");
      for (AlterClientQuotasRequestData.EntityData entity : entry.entity()) {
        refused
            .entity()
            .add(
                new AlterClientQuotasResponseData.EntityData()
                    .setEntityType(entity.entityType())
                    .setEntityName(entity.entityName()));
      }
      data.entries().add(refused);
    }
    call.answer(new AlterClientQuotasResponse(data));
  }

  /// All users are none; each that is asked for by name does not exist.
  public static void describeScram(Call<DescribeUserScramCredentialsRequest> call) {
    List<UserName> asked = call.request().data().users();
    Map<String, Integer> times = new HashMap<>();
    List<DescribeUserScramCredentialsResult> results = new ArrayList<>();
    for (UserName user : asked == null ? List.<UserName>of() : asked) {
      times.merge(user.name(), 1, Integer::sum);
    }
    for (UserName user : asked == null ? List.<UserName>of() : asked) {
      Integer count = times.remove(user.name());
      if (count != null) {
        boolean isTwice = count > 1;
        results.add(
            new DescribeUserScramCredentialsResult()
                .setUser(user.name())
                .setErrorCode(
                    (isTwice ? Errors.DUPLICATE_RESOURCE : Errors.RESOURCE_NOT_FOUND).code())
                .setErrorMessage(
                    isTwice
                        ? "the user is named twice in the request"
                        : "there are no users: nothing is authenticated here"));
      }
    }
    call.answer(
        new DescribeUserScramCredentialsResponse(
            new DescribeUserScramCredentialsResponseData().setResults(results)));
  }
}
