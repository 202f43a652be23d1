namespace Orders;

internal interface IShop
{
    /// <summary>Returns when the order is committed. The same order may be sent again.</summary>
    Task TakeOrderAsync(long number);
}
