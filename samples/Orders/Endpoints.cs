using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;

namespace AkkaRaft.Samples.Orders;

/// <summary>The shop's HTTP endpoints.</summary>
internal static class Endpoints
{
    const int Most = 1000;

    public static void MapOrders(this IEndpointRouteBuilder app)
    {
        app.MapPost("/stock/{item}", async (string item, int quantity, HttpRequest request, IRaft<OrderBook> book) =>
            quantity is > 0 and <= Most
                ? Results.Ok(await book.Propose(
                    new Restock(item, quantity).WithIdempotencyKey(request.IdempotencyKey())))
                : NoQuantity());

        // After a 503 or 504 the client retries with the same id, and the order is placed only once.
        app.MapPut("/orders/{id:guid}", async (Guid id, Wish wish, IRaft<OrderBook> book) =>
        {
            // Validate before proposing, so that invalid commands stay out of the log.
            if (string.IsNullOrWhiteSpace(wish.Item)) return Bad("Which item?");
            if (wish.Quantity is < 1 or > Most) return NoQuantity();
            return await book.Propose(new PlaceOrder(id, wish.Item, wish.Quantity)) is { } order
                ? Results.Ok(order)
                : Results.Problem($"There is too little of {wish.Item}.", statusCode: StatusCodes.Status409Conflict);
        });

        app.MapPost("/orders/{id:guid}/shipped", async (Guid id, IRaft<OrderBook> book) =>
            Found(await book.Propose(new ShipOrder(id))));
        app.MapGet("/orders/{id:guid}", async (Guid id, IRaft<OrderBook> book) =>
            Found(await book.Query(new FindOrder(id))));
        app.MapGet("/orders", (Guid? after, IRaft<OrderBook> book) =>
            book.Query(new OpenOrders(after ?? Guid.Empty)));
    }

    static IResult Found(Order? order) => order is null ? Results.NotFound() : Results.Ok(order);

    static IResult NoQuantity() => Bad($"A quantity is 1 to {Most}.");

    static IResult Bad(string why) => Results.Problem(why, statusCode: StatusCodes.Status400BadRequest);

    internal sealed record Wish(string? Item, int Quantity);
}
