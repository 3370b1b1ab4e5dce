using System.Text.Json.Serialization;

namespace AkkaRaft.Samples.Ledger;

/// <summary>What the bank's page shows.</summary>
public sealed record Books(AccountSum[] Accounts, long Fund, long Lent, Loan[] LatestLoans);

/// <summary>A row of the read model.</summary>
/// <param name="Account">The account's name.</param>
/// <param name="Sum">Its deposits, as the back office has added them up.</param>
/// <param name="Balance">What the account itself reported with the last of them. An audit compares the two.</param>
public sealed record AccountSum(string Account, long Sum, long Balance);

public sealed record Loan(string Id, string Borrower, long Amount, LoanState State);

[JsonConverter(typeof(JsonStringEnumConverter<LoanState>))]
public enum LoanState
{
    Pending,
    Granted,
    Declined,
}
