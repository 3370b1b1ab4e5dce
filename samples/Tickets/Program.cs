using AkkaRaft;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using AkkaRaft.Samples.Tickets;
using Microsoft.AspNetCore.Mvc;

var builder = WebApplication.CreateBuilder(args);
builder.AddRaft<BoxOffice>();
builder.Services.AddHttpClient<IOutboxHandler<ChargeCard>, CardCharger>(
    payments => payments.BaseAddress = builder.Configuration.GetValue<Uri>("Payments"));
builder.Services.AddSingleton<SalesProjection>().AddHostedService(all => all.GetRequiredService<SalesProjection>());

var app = builder.Build();
app.MapRaft();

app.MapPut("/shows/{show}", async (string show, int seats, IRaft<BoxOffice> office) =>
    seats is < 1 or > 10_000 ? Results.BadRequest("A show has 1 to 10,000 seats.")
    : await office.Propose(new OpenShow(show, seats)) ? Results.Ok()
    : Results.Conflict("The show exists."));
app.MapGet("/shows/{show}/free", (string show, IRaft<BoxOffice> office) => office.Query(new FreeSeats(show)));

app.MapPost("/shows/{show}/bookings", async (
    string show, string buyer, [FromQuery] int[] seat, int? hold, HttpRequest request, IRaft<BoxOffice> office) =>
    seat.Length is < 1 or > 20 ? Results.BadRequest("A booking has 1 to 20 seats.")
    : await office.Propose(new Book(show, buyer, seat, hold ?? 600).WithIdempotencyKey(request.IdempotencyKey()))
        is { } booking ? Results.Ok(booking)
    : Results.Conflict("A seat is taken or does not exist."));
app.MapPost("/bookings/{id:guid}/payment", async (Guid id, IRaft<BoxOffice> office) =>
    await office.Propose(new Pay(id)) ? Results.Accepted() : Results.NotFound());
app.MapDelete("/bookings/{id:guid}", async (Guid id, IRaft<BoxOffice> office) =>
    await office.Propose(new Cancel(id)) ? Results.NoContent() : Results.NotFound());
app.MapGet("/bookings", (string buyer, string? continuation, IRaft<BoxOffice> office) =>
    office.Query(new BookingsOf(buyer, continuation)));
app.MapGet("/sales", (SalesProjection sales) => sales.Read());

// A payment service to try the sample with: it approves up to 100. "Payments" in appsettings.json points here.
app.MapPost("/charges", (ChargeCard charge) => Results.StatusCode(charge.Amount <= 100 ? 200 : 402));
app.Run();
