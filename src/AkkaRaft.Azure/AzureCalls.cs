using System.Xml;
using AkkaRaft.Backups;
using Azure;
using Azure.Identity;

namespace AkkaRaft.Azure;

/// <summary>Runs the calls to Azure Blob Storage, and explains their failures.</summary>
/// <remarks>
/// No error has the SDK's exception as its cause. That quotes the whole answer, in which a server may repeat the
/// request's signature.
/// </remarks>
internal sealed class AzureCalls(TimeProvider time) : StoreCalls(Service, time)
{
    const string Service = "Azure Blob Storage";

    protected override IOException Translate(Exception failure) => failure switch
    {
        // The SDK collects the failures of its attempts.
        AggregateException { InnerExceptions: [.., var last] } => Translate(last),
        RequestFailedException { ErrorCode: "BlobNotFound" } => new FileNotFoundException("There is no such blob."),
        RequestFailedException { Status: > 0 } answer => Explain(answer),
        XmlException => NotAzure("its response is not valid XML"),
        InvalidDataException foreign => NotAzure(foreign.Message),
        AuthenticationFailedException => new IOException($"There is no Azure identity for {Service}. Assign a managed "
            + $"identity, sign in with az login, or use a connection string. {failure.Message}"),
        // A missing token file must not look like a missing blob.
        _ => new IOException($"{Service} cannot be reached: {failure.Message}"),
    };

    static IOException NotAzure(string what) => new($"The endpoint does not answer like {Service}: {what}. Check that "
        + "it is the account's blob endpoint, and that no proxy answers in its place.");

    static IOException Explain(RequestFailedException answer)
    {
        var message = $"{Service} answers {answer.ErrorCode ?? "an error"} (HTTP status {answer.Status}). "
            + RemedyFor(answer);
        return new IOException(message, IsRefusal(answer.ErrorCode) ? new UnauthorizedAccessException(message) : null);
    }

    static string RemedyFor(RequestFailedException answer) => answer switch
    {
        { ErrorCode: "ContainerNotFound" } => "Create the container, or correct its name.",
        { ErrorCode: "BlobArchived" or "BlobBeingRehydrated" } =>
            "Move the blob out of the archive tier, and wait until it is rehydrated.",
        { ErrorCode: "AuthorizationPermissionMismatch" } => "An identity needs the role Storage Blob Data "
            + "Contributor, and a shared access signature the rights to read, write, delete and list.",
        { ErrorCode: "InvalidBlockList" } => "Another node may have written the same file meanwhile.",
        { Status: 401 or 403 } or { ErrorCode: "InvalidAuthenticationInfo" } =>
            "Check the credentials and their expiry, the account's firewall, and this machine's clock.",
        { Status: 429 or >= 500 } => "Try again later.",
        _ => "Look the code up in Azure's list of Blob Storage error codes.",
    };

    // These depend on the blob: on its tier, on a role's condition, and on its encryption key.
    static bool IsRefusal(string? code) => code is "BlobArchived" or "BlobBeingRehydrated"
        or "AuthorizationPermissionMismatch" or "BlobUsesCustomerSpecifiedEncryption"
        or "KeyVaultEncryptionKeyNotFound";
}
