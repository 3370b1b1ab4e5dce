using System.Net;

namespace AkkaRaft.Samples.Tickets;

/// <summary>Delivers charges to the payment service. It runs on the leader, and may be called again.</summary>
internal sealed class CardCharger(HttpClient payments) : IOutboxHandler<ChargeCard>
{
    public async Task<object?> Deliver(ChargeCard charge, OutboxContext context, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "charges") { Content = JsonContent.Create(charge) };
        request.Headers.Add("Idempotency-Key", context.IdempotencyKey);
        using var response = await payments.SendAsync(request, cancellationToken);
        if (response.StatusCode == HttpStatusCode.PaymentRequired)
            return new Charged(charge.Booking, IsApproved: false);
        response.EnsureSuccessStatusCode();   // an exception is retried
        return new Charged(charge.Booking, IsApproved: true);
    }
}
