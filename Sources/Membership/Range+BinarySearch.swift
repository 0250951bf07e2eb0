extension Range<Int> {
    /// Binary search: the first value for which `isBefore` is false, or `upperBound` if there is none.
    func partitionPoint(_ isBefore: (Int) -> Bool) -> Int {
        var (low, high): (Int, Int) = (lowerBound, upperBound)
        while low < high {
            let middle: Int = (low + high) / 2
            if isBefore(middle) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
