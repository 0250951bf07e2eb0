extension Range<Int> {
    /// Binary search: the first index for which `isBefore` is false, or `upperBound` if there is none.
    @inlinable @inline(__always)
    package func partition<Failure>(isBefore: (Int) throws(Failure) -> Bool) throws(Failure) -> Int {
        var (low, high): (Int, Int) = (lowerBound, upperBound)
        while low < high {
            let middle: Int = (low &+ high) >> 1
            if try isBefore(middle) { low = middle &+ 1 } else { high = middle }
        }
        return low
    }
}
